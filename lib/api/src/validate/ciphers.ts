/**
 * Whether the TLS ciphers suit the certificate. Only the key type of the operator's own is known.
 */
import { checkCiphers } from '../my-cnf/unworkable-values.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';

export function suppliesCertificate({ spec }: MysqlCluster): boolean {
  return spec.tls?.secretName !== undefined || spec.tls?.certManager !== undefined;
}

/** The operator's certificate would reach all members at once, without a restart. */
export function checkCertificateRemoved(
  before: MysqlCluster,
  after: MysqlCluster,
): readonly FieldProblem[] {
  if (!suppliesCertificate(before) || suppliesCertificate(after)) return [];
  const config = after.spec.mysql?.config ?? {};
  // Ciphers that have changed as well are already reported.
  return checkCiphers(config, before.spec.mysql?.config).length > 0 ? [] : checkCiphers(config);
}
