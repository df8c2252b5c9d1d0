/** Checks whether the data can be upgraded to the next MySQL series. */

import { seriesOf } from '@radondb/api';
import { Sessions } from '@radondb/mysql/client';
import type { Feature } from '../../feature.ts';
import { UpgradeChecks } from './checks.ts';

const CHECK_MS = 3_600_000;

export const upgradeCheck: Feature = {
  create({ context: { clock, server, config, credentials, observed } }) {
    const checks = new UpgradeChecks({
      clock,
      classicHashing: config.classicHashing,
      series: () => (server.state === 'up' ? seriesOf(observed.observation?.version) : undefined),
      // Each check has a connection of its own, which ends with it.
      withSession: async (work) => {
        const sessions = new Sessions({ ...config.listen.admin, ...credentials.agent });
        const use = { what: 'upgrade check', deadlineMs: CHECK_MS };
        return await sessions.use(use, work).finally(() => sessions.close());
      },
    });
    return { handlers: { upgradeCheck: (request) => checks.check(request) } };
  },
};
