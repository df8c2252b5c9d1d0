import { Type } from 'typebox';
import { DISCONNECTION_CAUSES } from '../proxy.ts';
import { count, type Infer, text } from './parts.ts';

export {
  DISCONNECTION_CAUSES,
  type DisconnectionReason,
  isPlannedDisconnection,
} from '../proxy.ts';

/** Client sessions that a member closed at about the same time, for one reason. */
export const disconnectionSchema = Type.Object({
  /** Grows with each entry, also across restarts of the agent. Unix milliseconds. */
  atMs: count,
  by: text,
  reason: text,
  sessions: count,
  /** Names the sessions, without the literal values of their statements. */
  detail: Type.Optional(text),
});
export type Disconnection = Infer<typeof disconnectionSchema>;

/** For example, `closed 3 client sessions: the primary is switching over`. */
export function describeDisconnection({
  reason,
  sessions,
}: Pick<Disconnection, 'reason' | 'sessions'>): string {
  const cause = Object.entries(DISCONNECTION_CAUSES).find(([key]) => key === reason)?.[1];
  return `closed ${sessions} client session${sessions === 1 ? '' : 's'}: ${cause ?? reason}`;
}
