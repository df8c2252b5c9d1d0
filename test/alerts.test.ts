/** What can be checked without Prometheus. integration/alert-rules.test.ts evaluates the cases. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { suite, test } from 'node:test';
import { parser } from '@prometheus-io/lezer-promql';
import { FEATURES, labelsOf, ROOT, readIfPresent } from './support/monitoring/alert-cases.ts';

const source = globSync('{agent,lib/proxy,controller,webhook}/src/**/*.ts', { cwd: ROOT })
  .map(readIfPresent)
  .join('');

test('names of alerts and of groups are unique', () => {
  const alerts = FEATURES.flatMap(({ rules }) => rules.map(({ alert }) => alert));
  const groups = FEATURES.flatMap((feature) => feature.groups.map(({ name }) => name));
  assert.ok(alerts.length > 5);
  assert.deepEqual(alerts, [...new Set(alerts)]);
  assert.deepEqual(groups, [...new Set(groups)]);
});

for (const { feature, rules, cases } of FEATURES) {
  suite(`alerts of ${feature}`, () => {
    const runbook = readIfPresent(`docs/runbook/${feature}.md`);
    const names = rules.map(({ alert }) => alert);

    test('the runbook has an entry for each alert, in order, and no others', () => {
      const entries = [...runbook.matchAll(/^## (RadonDB.+)\n\n[^#]{80}/gm)].map(
        ([, name]) => name,
      );
      assert.deepEqual(entries, names);
    });

    test('every case belongs to an alert', () => {
      assert.deepEqual(Object.keys(cases).toSorted(), names.toSorted());
    });

    for (const { alert, expr, labels, annotations } of rules) {
      test(`${alert} is valid PromQL over metrics that exist`, () => {
        parser.parse(expr).iterate({
          enter: ({ type, from }) => assert.ok(!type.isError, `error at: ${expr.slice(from)}`),
        });
        for (const name of expr.match(/radondb_\w+/g) ?? [])
          assert.ok(source.includes(`'${name}'`), `no source file defines ${name}`);
      });

      test(`${alert} has a firing and a quiet case`, () => {
        const outcomes = (cases[alert] ?? []).map(({ fires }) => fires.length > 0);
        assert.deepEqual(new Set(outcomes), new Set([true, false]));
      });

      test(`${alert} has a severity, and its text uses only labels that it has`, () => {
        assert.match(labels.severity, /^(critical|warning|info)$/);
        assert.ok(annotations.summary.length > 10 && annotations.description.length > 20);
        const used = Object.values(annotations).join(' ');
        const alerts = (cases[alert] ?? []).flatMap(({ fires }) => fires);
        for (const fired of alerts.filter((it) => !it.includes('mysql_cluster=""')))
          for (const [, label] of used.matchAll(/\$labels\.(\w+)/g))
            assert.ok(label in labelsOf(fired), `${fired} has no label ${label}`);
      });
    }
  });
}
