import type { CompleteMysqlUser } from '../defaults/mysql-user.ts';
import { onelineName } from '../distinguished-name.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlUser } from '../v1/mysql-user.ts';
import { forbidden, invalid } from './problems.ts';
import type { UserRule } from './rule.ts';

export const checkAccountTls: UserRule = ({ spec: { tls } }) =>
  tls.require === 'x509' || (tls.issuer === undefined && tls.subject === undefined)
    ? []
    : [invalid('spec.tls.require', 'must be x509 or omitted when issuer or subject is set')];

/** Names that MySQL stores, but that no certificate matches. */
export function checkCertificateNames({ spec }: MysqlUser | CompleteMysqlUser): FieldProblem[] {
  return (['subject', 'issuer'] as const).flatMap((key) => {
    const name = spec.tls?.[key];
    if (name === undefined || onelineName(name) !== null) return [];
    const message = `must be written like /O=Example/CN=app, not ${name}: copy what follows "${key}=" from "openssl x509 -noout -${key} -nameopt compat"`;
    return forbidden(`spec.tls.${key}`, message);
  });
}
