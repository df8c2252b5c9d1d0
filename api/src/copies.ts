/** Copies of a cluster and volumes that went back in time. See docs/design/copies.md. */

/** Its value is `CLUSTER_ID/CHOICE`. The ID makes it ineffective on any other cluster. */
export const SEPARATE_ANNOTATION = 'radondb.com/separate';

export const SEPARATION_CHOICES = ['replace', 'independent', 'new-timeline'] as const;
export type SeparationChoice = (typeof SEPARATION_CHOICES)[number];

/** The command that sets `SEPARATE_ANNOTATION`, for messages. */
export function separateCommand(
  cluster: { readonly namespace: string; readonly name: string; readonly clusterId: string },
  choice: SeparationChoice,
): string {
  const { namespace, name, clusterId } = cluster;
  return `kubectl radondb separate ${name} -n ${namespace} --id ${clusterId} --${choice}`;
}
