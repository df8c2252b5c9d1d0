import { isIP } from '../ip.ts';
import { checkCiphers } from '../my-cnf/unworkable-values.ts';
import { proxyName } from '../names.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { ONE_CERTIFICATE_SOURCE } from '../v1/tls.ts';
import { forbidden, invalid } from './problems.ts';
import type { ProblemRule } from './rule.ts';

const LABEL = '[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?';
/** A last label of digits would be a mistyped IP address. */
const DNS_NAME = new RegExp(`^(?:\\*\\.${LABEL}\\.)?(?:${LABEL}\\.)*(?!\\d+$)${LABEL}$`);

export const checkTls: ProblemRule = ({ metadata, spec: { tls = {}, routing } }) => {
  const problems: FieldProblem[] = [];
  if (tls.secretName !== undefined && tls.certManager !== undefined)
    problems.push(forbidden('spec.tls.certManager', ONE_CERTIFICATE_SOURCE));
  const generated = ['tls', 'ca', 'internal', 'credentials'].map((it) => `${metadata.name}-${it}`);
  if (routing?.proxy?.enabled) generated.push(proxyName(metadata.name));
  if (generated.includes(tls.secretName ?? '')) {
    const message = 'is a Secret that the operator generates: use another name';
    problems.push(invalid('spec.tls.secretName', message));
  }
  for (const [index, name] of (tls.extraNames ?? []).entries()) {
    if (isIP(name) || DNS_NAME.test(name)) continue;
    const message =
      'must be a lowercase DNS name or an IP address, without a port, such as db.example.com';
    problems.push(invalid(`spec.tls.extraNames[${index}]`, message));
  }
  return problems;
};

/** Only the key type of the operator's own certificate is known, which the ciphers must suit. */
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
