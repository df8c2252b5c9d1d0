import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { Generator } from '../generated/generator.ts';
import { renderYaml } from '../generated/kinds.ts';
import { prometheusRule, RULES_FOLDER, readRuleFiles, renderRunbookIndex } from './alert-rules.ts';
import { clusterDashboard } from './dashboards/cluster.ts';
import { fleetDashboard } from './dashboards/fleet.ts';

const DASHBOARDS = { 'radondb-cluster': clusterDashboard, 'radondb-fleet': fleetDashboard };

export function monitoringGenerators(root: string): readonly Generator[] {
  return [
    {
      output: 'docs/runbook/README.md',
      produce: async () => renderRunbookIndex(await readRuleFiles(root)),
    },
    {
      output: 'manifests/helm/radondb-mysql/monitoring.yaml',
      produce: async () =>
        '# Generated from manifests/monitoring by npm run generate, for templates/monitoring.yaml.\n' +
        renderYaml(await chartResources(root)),
    },
    ...Object.entries(DASHBOARDS).map(([name, build]) => ({
      output: `manifests/monitoring/dashboards/${name}.json`,
      produce: () => Promise.resolve(`${JSON.stringify(build(), null, 2)}\n`),
    })),
    {
      output: 'manifests/monitoring/rules.yaml',
      produce: async () =>
        `# Generated from ${RULES_FOLDER} by npm run generate.\n` +
        renderYaml(prometheusRule(await readRuleFiles(root))),
    },
  ];
}

/** Keyed as `monitoring` in values.yaml. It is data, because alerts and legends contain `{{`. */
async function chartResources(root: string): Promise<object> {
  const monitors = await readFile(join(root, 'manifests/monitoring/pod-monitor.yaml'), 'utf8');
  const files = Object.entries(DASHBOARDS).map(([name, build]) => [
    `${name}.json`,
    JSON.stringify(build()),
  ]);
  return {
    podMonitors: parseAllDocuments(monitors).map((it): unknown => it.toJS()),
    rules: [prometheusRule(await readRuleFiles(root))],
    dashboards: [
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: {
          name: 'radondb-dashboards',
          labels: { 'app.kubernetes.io/name': 'radondb-mysql' },
        },
        data: Object.fromEntries(files),
      },
    ],
  };
}
