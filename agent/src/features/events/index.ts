/** Keeps scheduled events enabled or disabled across changes of the primary. */
import type { Feature } from '../../feature.ts';
import { eventStatus } from './event-status.ts';
import { readKnownStates } from './event-store.ts';

export const events: Feature = {
  tasks: [eventStatus],
  create: ({ context: { server } }) => ({
    handlers: {
      events: async (_request, { signal }) => {
        const use = { what: 'read events', deadlineMs: 2_000, signal };
        return {
          events: server.state === 'up' ? await server.sql.write(use, readKnownStates) : [],
        };
      },
    },
  }),
};
