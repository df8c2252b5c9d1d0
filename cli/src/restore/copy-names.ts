/** The fields of a spec that are bound to the name of its cluster. Pure. */
import { CLUSTER_LABEL, type MysqlCluster, recordOf } from '@radondb/api';

type Spec = MysqlCluster['spec'];

const NAME_LABELS = [CLUSTER_LABEL, 'app.kubernetes.io/instance'];
const SPREADING = ['podAntiAffinity', 'topologySpreadConstraints'];

/** The spec for another name, and what could not be taken over. */
export function underName(
  given: Spec,
  from: string,
  to: string,
): { spec: Spec; warnings: string[] } {
  if (from === to) return { spec: given, warnings: [] };
  const mentions: string[] = [];
  /** @param label the key of a map, or of a requirement in a label selector */
  const visit = <T>(value: T, path: string, label: string): T => {
    if (Array.isArray(value)) return value.map((it, at) => visit(it, `${path}[${at}]`, label)) as T;
    if (typeof value === 'object' && value !== null) {
      const labelOf = (key: string): string =>
        key === 'values' ? String(recordOf(value)['key']) : key;
      const entries = Object.entries(value);
      return Object.fromEntries(
        entries.map(([key, it]) => [key, visit(it, `${path}.${key}`, labelOf(key))]),
      ) as T;
    }
    // The members of the copy must be spread among themselves.
    const isOwnSelector = NAME_LABELS.includes(label) && SPREADING.some((it) => path.includes(it));
    if (value === from && isOwnSelector) return to as T;
    if (typeof value === 'string' && `${value}-`.startsWith(`${from}-`)) mentions.push(path);
    return value;
  };
  const { extraNames = [], ...tls } = given.tls ?? {};
  const spec = {
    ...given,
    ...(given.tls && { tls }),
    ...(given.pod && { pod: visit(given.pod, 'spec.pod', '') }),
    ...(given.networkPolicy && {
      networkPolicy: visit(given.networkPolicy, 'spec.networkPolicy', ''),
    }),
  };
  const warnings = [
    tls.secretName !== undefined &&
      `${to} presents the certificate in the Secret ${tls.secretName} only if it is also valid for the Services ${to}-primary, ${to}-replicas and ${to}-any. Otherwise, clients that verify the server need the ConfigMap ${to}-ca-bundle until you set spec.tls.secretName to such a certificate. Client certificates work in both cases.`,
    extraNames.length > 0 &&
      `The certificate of ${to} does not get the extra names of ${from} (${extraNames.join(', ')}). Add them to spec.tls.extraNames before you move them to ${to}.`,
    mentions.length > 0 &&
      `These fields are copied unchanged, and may still refer to ${from}: ${mentions.join(', ')}.`,
  ];
  return { spec, warnings: warnings.filter((it) => it !== false) };
}
