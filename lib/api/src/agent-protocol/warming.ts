import { Type } from 'typebox';
import { amount, flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** From this percentage on, a replica or one of its tables counts as warm. */
export const WARM_PERCENT = 90;

/** Whether waiting would make the replica a better primary. False for one that does not warm. */
export function isWarmingUp(warmth: WarmthReport | undefined): boolean {
  return warmth?.warmingForMs !== undefined && (warmth.percent ?? 0) < WARM_PERCENT;
}

/** A sort key: 0 for a replica that is warm or does not report, and up to 9 for a cold one. */
export function coldnessOf(warmth: WarmthReport | undefined): number {
  const percent = warmth?.percent ?? (isWarmingUp(warmth) ? 0 : WARM_PERCENT);
  return Math.ceil(Math.max(0, WARM_PERCENT - percent) / 10);
}

/** How much of the primary's cached data a replica has in its buffer pool. */
export const warmthReportSchema = Type.Object({
  /** Absent before the first measurement, and while the primary has no table cached. */
  percent: Type.Optional(amount),
  /** How long the replica has had tables left to read. Absent: it has none. */
  warmingForMs: Type.Optional(amount),
});
export type WarmthReport = Infer<typeof warmthReportSchema>;

/** A table or partition with pages in the primary's buffer pool. All sizes are in leaf pages. */
const hotTableSchema = Type.Object({
  schema: text,
  /** As in `mysql.innodb_index_stats`: a partition is `TABLE#p#PARTITION`. */
  name: text,
  cachedPages: amount,
  /** InnoDB does not count the cached pages of a partition, so they are estimated. */
  isPartition: flag,
  /** The indexes that are worth reading, and their total size. */
  indexes: Type.Array(text),
  pages: amount,
});
export type HotTable = Infer<typeof hotTableSchema>;

/** `GET /v1/hot-tables`. */
const answerSchema = Type.Object({ tables: Type.Array(hotTableSchema) });
export type HotTablesAnswer = Infer<typeof answerSchema>;

export const parseHotTablesAnswer = parserOf('HotTablesAnswer', answerSchema);
