/** Builders for clusters with a single setting, and for the paths of their problems. */
import { aCluster } from './builders.ts';

export const config = (settings: Record<string, unknown>): Record<string, unknown> => ({
  ...aCluster(),
  spec: { mysql: { config: settings } },
});
export const spec = (value: unknown): Record<string, unknown> => ({ ...aCluster(), spec: value });
export const NODE_TERM =
  'spec.pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0]';
export const onNodes = (term: unknown): Record<string, unknown> => {
  const requiredDuringSchedulingIgnoredDuringExecution = { nodeSelectorTerms: [term] };
  return spec({
    pod: { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution } } },
  });
};
export const at = (...names: string[]): string[] =>
  names.map((name) => `spec.mysql.config.${name}`);
