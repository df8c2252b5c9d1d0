/** Lists client sessions, and closes sessions on request or when they block others. */
import type { Feature } from '../../feature.ts';
import { blockingSessions } from './blocking-sessions.ts';
import { sessionHandlers } from './handlers.ts';
import { unreachableSessions } from './unreachable-sessions.ts';

export const sessions: Feature = {
  tasks: [unreachableSessions, blockingSessions],
  create: ({ context }) => ({ handlers: sessionHandlers(context) }),
};
