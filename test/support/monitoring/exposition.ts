/** The samples of Prometheus' text format, keyed by the name with its labels. */
export function parseExposition(text) {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  const samples = new Map(
    lines.map((line) => {
      const at = line.lastIndexOf(' ');
      return [line.slice(0, at), Number(line.slice(at + 1))];
    }),
  );
  if (samples.size !== lines.length) throw new Error('the exposition repeats a series');
  return samples;
}

export async function scrape(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
  if (!response.ok) throw new Error(`${url} answered ${response.status}`);
  return parseExposition(await response.text());
}
