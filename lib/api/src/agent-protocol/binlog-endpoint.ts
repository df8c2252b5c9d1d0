import { Type } from 'typebox';
import { amount, count, flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** The port on which the primary serves its binlog to consumers outside the cluster. */
export const BINLOG_PORT = 6449;

/** How many consumers can stream at once, and how many the cluster remembers. */
export const MAX_BINLOG_CONSUMERS = 16;

/** An account together with the server ID that it requests the binlog with. */
const binlogConsumerSchema = Type.Object({
  user: text,
  host: text,
  serverId: count,
  connected: flag,
  /** When it was last connected, in Unix milliseconds. */
  seenAtMs: amount,
  /** The GTID set that it had or was sent. */
  position: text,
  /** An earlier position. The members keep the binlog from there on. */
  retainedAfter: text,
  /** It was sent everything that had committed by this time, in Unix milliseconds. */
  currentAtMs: amount,
  /** 0 while it is up to date. */
  lagMs: amount,
  transactionsBehind: amount,
  /** Why its last request was refused or its last stream failed. Absent while it streams. */
  error: Type.Optional(text),
});
export type BinlogConsumerReport = Infer<typeof binlogConsumerSchema>;

/** Only from the primary of a cluster with a binlog endpoint. */
export const binlogEndpointReportSchema = Type.Object({
  listening: flag,
  /** Why it is not listening. Absent while it starts. */
  error: Type.Optional(text),
  consumers: Type.Array(binlogConsumerSchema),
});
export type BinlogEndpointReport = Infer<typeof binlogEndpointReportSchema>;

export const parseBinlogConsumers = parserOf('BinlogConsumers', Type.Array(binlogConsumerSchema));
