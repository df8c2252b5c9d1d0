import { forbidden } from './problems.ts';
import type { UserRule } from './rule.ts';

export const checkAdministrator: UserRule = ({ metadata: { namespace }, spec }) => {
  if (spec.administrator !== true) return [];
  const home = spec.clusterRef.namespace;
  const messages = [
    // A manifest gets its namespace when it is applied, and is checked again then.
    (namespace ?? home) !== home &&
      `is allowed only in the namespace of the cluster, ${home}, because the account controls every schema`,
    spec.binlogAccess === true &&
      'cannot be combined with binlogAccess, because the account could pass its access on: declare another MysqlUser for the binary log',
  ];
  return messages.flatMap((message) => (message ? forbidden('spec.administrator', message) : []));
};
