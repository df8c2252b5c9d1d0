import { Type } from 'typebox';
import { count } from './parts.ts';

/** When a member purges its binlog files. An absent limit does not apply. */
export interface BinlogRetention {
  readonly maxAgeMs?: number;
  readonly maxBytes?: number;
}

export const binlogRetentionSchema = Type.Object({
  maxAgeMs: Type.Optional(count),
  maxBytes: Type.Optional(count),
});
