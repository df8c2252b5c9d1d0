/**
 * Prometheus' text format for metrics whose names are known only when mysqld answers. prom-client
 * would keep an object for each of the thousand series between scrapes.
 */
export interface Sample {
  readonly name: string;
  readonly value: number;
  readonly labels?: Readonly<Record<string, string>>;
  /** Omitted for MySQL's generic variables, which are untyped as in mysqld_exporter. */
  readonly type?: 'gauge' | 'counter';
  readonly help?: string;
}

/** The samples of one metric are written together, as the format requires. */
export function exposition(samples: readonly Sample[]): string {
  const families = new Map<string, string>();
  for (const sample of samples) {
    const { name, labels, value } = sample;
    const before = families.get(name) ?? headerOf(sample);
    families.set(name, `${before}${name}${labelsOf(labels)} ${value}\n`);
  }
  return [...families.values()].join('');
}

function headerOf({ name, help, type }: Sample): string {
  const helpLine = help === undefined ? '' : `# HELP ${name} ${help}\n`;
  return type === undefined ? helpLine : `${helpLine}# TYPE ${name} ${type}\n`;
}

function labelsOf(labels: Sample['labels']): string {
  if (labels === undefined) return '';
  const pairs = Object.entries(labels).map(
    ([name, value]) => `${name}="${value.replaceAll(/["\\]/gu, '\\$&').replaceAll('\n', '\\n')}"`,
  );
  return `{${pairs.join(',')}}`;
}
