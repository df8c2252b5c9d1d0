/** The load and the crash of a failover drill. */

import { DRILL_CRASH_VARIABLE } from '@radondb/api';
import type { Feature } from '../../feature.ts';
import { requireOpenPrimary } from '../../ha/member/roles.ts';
import { ApiFailureError } from '../../http/api-failure.ts';

export const drill: Feature = {
  create: ({ context }) => ({
    handlers: {
      crash: async ({ drillId }) => {
        if (drillId !== process.env[DRILL_CRASH_VARIABLE])
          throw new ApiFailureError(
            409,
            'REFUSED',
            'a drill can crash only its own scratch cluster',
          );
        requireOpenPrimary(context);
        // Nothing is prepared, so the agent must detect the exit as it does after any other crash.
        await context.supervisor.kill('Drill');
      },
    },
  }),
};
