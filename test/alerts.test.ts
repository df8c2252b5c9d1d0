/** The alerts of manifests/monitoring are expressions that Prometheus reads, about metrics that the agent has. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import { parser } from '@prometheus-io/lezer-promql';
import { METRICS } from '@radondb/agent/metrics/names';
import { parse } from 'yaml';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: Readonly<Record<string, string>>;
}

const FILE = new URL('../manifests/monitoring/rules.yaml', import.meta.url);
const rules: readonly Rule[] = parse(readFileSync(FILE, 'utf8')).spec.groups.flatMap(
  ({ rules: of }: { readonly rules: readonly Rule[] }) => of,
);
const known = new Set<string>(Object.values(METRICS).map(([name]) => name));

suite('alerts', () => {
  test('there are some, each once, and the documentation has them all', () => {
    const names = rules.map(({ alert }) => alert);
    assert.ok(names.length > 5 && new Set(names).size === names.length);
    const docs = readFileSync(new URL('../docs/guides/monitor.md', import.meta.url), 'utf8');
    assert.deepEqual(
      names.filter((name) => !docs.includes(`\`${name}\``)),
      [],
    );
  });
  for (const { alert, expr, annotations } of rules) {
    test(`${alert} is PromQL, asks for metrics that exist, and says what to do`, () => {
      const problems: string[] = [];
      parser.parse(expr).iterate({
        enter: (node) => {
          if (node.type.isError)
            problems.push(`at ${node.from}: ${expr.slice(node.from, node.to + 20)}`);
        },
      });
      assert.deepEqual(problems, []);
      const asked = expr.match(/radondb_\w+/gu) ?? [];
      assert.deepEqual(
        asked.filter((name) => !known.has(name)),
        [],
      );
      assert.ok((annotations['description'] ?? '').length > 20);
    });
  }
});
