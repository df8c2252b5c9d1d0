/** Compares the rows of the members, and watches tables without a primary key. */
import type { Feature } from '../../feature.ts';
import { verifyAccountStatements } from '../../ha/mysqld/accounts/verify-account.ts';
import { primaryKeys } from './primary-keys.ts';
import { Verifier } from './verifier.ts';

export const verify: Feature = {
  initStatements: ({ agent }) => verifyAccountStatements(agent.password),
  create({ context, view, link }) {
    const verifier = new Verifier({ ...context, view, link });
    return {
      tasks: [primaryKeys(verifier)],
      handlers: { verify: (request) => verifier.request(request) },
      report: () => ({ verify: verifier.report() }),
    };
  },
};
