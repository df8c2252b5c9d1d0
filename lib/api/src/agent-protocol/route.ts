import { Type } from 'typebox';
import { count, flag, type Infer, orNull, port, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** The address of a member's mysqld. */
const targetSchema = Type.Object({
  member: text,
  host: text,
  port,
  /** A replica that keeps its connections and gets no new ones. */
  draining: Type.Optional(flag),
  /** A replica that is about to be stopped or promoted. Its sessions should move. */
  leaving: Type.Optional(flag),
});
export type RouteTarget = Infer<typeof targetSchema>;

/**
 * One line of the NDJSON stream `GET /v1/route`, which tells proxies where to send clients. A proxy
 * ignores a line with a lower epoch than the previous one.
 */
const routeSchema = Type.Object({
  /** Epochs can be compared only within one ID. */
  clusterId: Type.Optional(text),
  epoch: count,
  /** Whether the primary accepts clients. */
  open: flag,
  /** A switchover is about to start, so proxies should begin no new work on the primary. */
  handsOver: Type.Optional(flag),
  /** A switchover is being prepared, so idle sessions should leave before writes pause. */
  idleSessionsLeave: Type.Optional(flag),
  /** Only on a standby, which has no primary: the site that accepts writes. */
  activeSite: Type.Optional(text),
  primary: orNull(targetSchema),
  /** The replicas that can serve reads. */
  replicas: Type.Array(targetSchema),
  /** Replicas that are too far behind. Their sessions may finish what they have begun. */
  lagging: Type.Optional(Type.Array(targetSchema)),
  /** Read sessions on the primary should return to the replicas. */
  readersReturn: Type.Optional(flag),
});
export type Route = Infer<typeof routeSchema>;

export const parseRoute = parserOf('Route', routeSchema);
