/** Which hosts a MysqlUser outside its cluster's namespace may not add. Pure. */
import {
  admits,
  admitsAll,
  type FieldProblem,
  type MysqlUser,
  NEUTRAL_ADDRESS,
} from '@radondb/api';

/** A host that admits the relay's address makes the proxies refuse clients of other accounts. */
export function tenantHostProblems({ metadata, spec, status }: MysqlUser): readonly FieldProblem[] {
  if ((spec.clusterRef.namespace ?? metadata.namespace) === metadata.namespace) return [];
  const exists = (host: string): boolean =>
    status?.accounts?.some((account) => account.endsWith(`@'${host}'`)) === true;
  return (spec.hosts ?? []).flatMap((host, index): readonly FieldProblem[] => {
    if (admitsAll(host) || !admits(host, NEUTRAL_ADDRESS) || exists(host)) return [];
    const message = `${host} includes ${NEUTRAL_ADDRESS}, which only accounts of the cluster's own namespace may do: use 127.0.0.1 or a narrower pattern`;
    return [{ field: `spec.hosts[${index}]`, reason: 'FieldValueInvalid', message }];
  });
}
