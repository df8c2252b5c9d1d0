import { Type } from 'typebox';
import { count, type Infer } from './parts.ts';

/** When a member purges its binlog files. An absent limit does not apply. */
export const binlogRetentionSchema = Type.Object({
  maxAgeMs: Type.Optional(count),
  maxBytes: Type.Optional(count),
});
export type BinlogRetention = Infer<typeof binlogRetentionSchema>;
