/** Reads test/alerts/FEATURE.yaml and converts it for promtool. See test/alerts/README.md. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { readRuleFiles, rulesOf } from '../../../scripts/src/monitoring/alert-rules.ts';

export const ROOT = join(import.meta.dirname, '../../..');

export function readIfPresent(path) {
  return existsSync(join(ROOT, path)) ? readFileSync(join(ROOT, path), 'utf8') : '';
}

/** Each rule file with its rules and its cases, which are keyed by the name of the alert. */
export const FEATURES = (await readRuleFiles(ROOT)).map((file) => ({
  ...file,
  rules: rulesOf(file),
  cases: parse(readIfPresent(`test/alerts/${file.feature}.yaml`)) ?? {},
}));

/** In `{demo-0,kind="x"}`, a bare name stands for the labels of that member or cluster. */
export function labelsOf(text) {
  const labels = {};
  for (const [, name, value] of text.matchAll(/([\w-]+)(?:="([^"]*)")?/g)) {
    if (value !== undefined) {
      labels[name] = value;
      continue;
    }
    const cluster = name.replace(/(-reader)?-\d+$/, '');
    const pod = cluster === name ? {} : { pod: name };
    Object.assign(labels, { namespace: 'shop', cluster, mysql_cluster: cluster }, pod);
  }
  // As in Prometheus, an empty value removes the label.
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== ''));
}

/** Annotations are left out, so that the cases do not repeat their text. */
export function promtoolRules({ groups }) {
  return {
    groups: groups.map((group) => ({
      ...group,
      rules: group.rules.map((rule) => ({ ...rule, annotations: {} })),
    })),
  };
}

export function promtoolTests({ rules, cases }, ruleFile) {
  const tests = rules.flatMap((rule) =>
    (cases[rule.alert] ?? []).map(({ when, at, series, fires }) => ({
      name: `${rule.alert}: ${when}`,
      interval: '1m',
      input_series: Object.entries(series).map(([selector, values]) => ({
        series: expanded(selector),
        values: typeof values === 'number' ? `${values}+0x${minutesOf(at)}` : values,
      })),
      alert_rule_test: [
        {
          eval_time: at,
          alertname: rule.alert,
          exp_alerts: fires.map((text) => ({ exp_labels: { ...labelsOf(text), ...rule.labels } })),
        },
      ],
    })),
  );
  return { rule_files: [ruleFile], evaluation_interval: '1m', tests };
}

function expanded(selector) {
  const [name, labels = ''] = selector.split('{');
  const pairs = Object.entries(labelsOf(labels)).map(([label, value]) => `${label}="${value}"`);
  return `${name}{${pairs.join(',')}}`;
}

function minutesOf(at) {
  const match = /^(\d+)([mh])$/.exec(at);
  if (match === null) throw new Error(`"at: ${at}" must be whole minutes or hours, such as 10m`);
  return Number(match[1]) * (match[2] === 'h' ? 60 : 1);
}
