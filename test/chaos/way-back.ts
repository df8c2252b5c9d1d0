import type { WayBack } from './ports.ts';

/** Reads in an agent's log what became of the data of a member that was primary. */
export function wayBack(log: string, sinceUnixMs: number): WayBack {
  let way: WayBack = 'nothing to cut';
  for (const line of log.split('\n')) {
    const { time, msg, void: cut } = parse(line);
    if (Number(time) < sinceUnixMs) continue;
    if (msg === 'clone completed') return 'clone';
    if (typeof msg === 'string' && msg.startsWith('rewind completed') && cut !== '') way = 'rewind';
  }
  return way;
}

function parse(line: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(line) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}
