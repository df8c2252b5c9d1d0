/** Copies of a cluster and volumes that went back in time. See docs/design/copies.md. */
import { type Static, Type } from 'typebox';

/** Velero omits these objects, so the pods that it restores cannot start as the original's. */
export const NOT_COPIED = Object.freeze({ 'velero.io/exclude-from-backup': 'true' });

/** Where a cluster runs. A copy has another home than the one that its volumes record. */
export const homeSchema = Type.Object({
  namespace: Type.String(),
  /** The UID of the Namespace. In a copied local data folder, it has a suffix. */
  uid: Type.String(),
});
export type Home = Static<typeof homeSchema>;

const texts = Type.Array(Type.String());

/** What a cluster remembers after it has taken over volumes of another identity. */
export const separationSchema = Type.Object({
  /** Absent when the separation is complete. */
  step: Type.Optional(Type.Enum(['stop', 'compare', 'restart', 'open'], { type: 'string' })),
  /** False if only the timeline changes, so that the cluster keeps its CA and passwords. */
  isCopy: Type.Boolean(),
  formerNamespaces: texts,
  /** Members accept volumes with these cluster IDs. The first is that of the chosen volume. */
  formerIds: texts,
  /** The store folders and the other sites of the original, which this cluster must not use. */
  stores: texts,
  peers: texts,
  /** The cluster has dropped the site role or the migration that its volumes recorded. */
  isIndependent: Type.Boolean(),
  /** The cluster continues the chosen volume's timeline in the same store folder. */
  replaces: Type.Boolean(),
});
export type Separation = Static<typeof separationSchema>;

/** Whether members only report their volumes, and run neither raft nor mysqld. */
export function isHeld(separation: Separation | undefined): boolean {
  return separation?.step === 'stop' || separation?.step === 'compare';
}

/** Its value is `CLUSTER_ID/CHOICE[/MEMBER]`. The ID makes it ineffective on any other cluster. */
export const SEPARATE_ANNOTATION = 'radondb.com/separate';

export const SEPARATION_CHOICES = ['replace', 'independent', 'new-timeline'] as const;
export type SeparationChoice = (typeof SEPARATION_CHOICES)[number];

export interface SeparationRequest {
  readonly clusterId: string;
  readonly choice: SeparationChoice;
  /** The voter whose data is kept. By default, it is the most advanced one. */
  readonly member?: string | undefined;
}

export function formatSeparationRequest({ clusterId, choice, member }: SeparationRequest): string {
  return [clusterId, choice, ...(member ? [member] : [])].join('/');
}

/** Null if the text is not a request. */
export function parseSeparationRequest(text = ''): SeparationRequest | null {
  const [clusterId, word, member, ...rest] = text.trim().split('/');
  const choice = SEPARATION_CHOICES.find((it) => it === word);
  if (!clusterId || choice === undefined || member === '' || rest.length > 0) return null;
  return { clusterId, choice, ...(member && { member }) };
}

/** The command that sets `SEPARATE_ANNOTATION`, for messages. */
export function separateCommand(
  cluster: { readonly namespace: string; readonly name: string; readonly clusterId: string },
  choice: SeparationChoice,
): string {
  const { namespace, name, clusterId } = cluster;
  return `kubectl radondb separate ${name} -n ${namespace} --id ${clusterId} --${choice}`;
}

export const SEPARATION_REASONS = Object.freeze({
  separating: 'Separating',
  choiceRequired: 'CopyChoiceRequired',
  volumesUnusable: 'CopyVolumesUnusable',
  storeOfOriginal: 'StoreOfOriginal',
  siteOfOriginal: 'SiteOfOriginal',
  wentBack: 'MostVolumesWentBack',
  requestIgnored: 'SeparationNotStarted',
});
