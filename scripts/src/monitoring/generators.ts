import type { Generator } from '../generated/generator.ts';
import { renderYaml } from '../generated/kinds.ts';
import { prometheusRule, RULES_FOLDER, readRuleFiles, renderRunbookIndex } from './alert-rules.ts';

export function monitoringGenerators(root: string): readonly Generator[] {
  return [
    {
      output: 'docs/runbook/README.md',
      produce: async () => renderRunbookIndex(await readRuleFiles(root)),
    },
    {
      output: 'manifests/monitoring/rules.yaml',
      produce: async () =>
        `# Generated from ${RULES_FOLDER} by npm run generate.\n` +
        renderYaml(prometheusRule(await readRuleFiles(root))),
    },
  ];
}
