/** Sets of MySQL transactions (GTIDs), stored as intervals. */
export * from './gtid/algebra.ts';
export { collectGtids, GtidSetBuilder, singleGtid } from './gtid/builder.ts';
export { EMPTY_GTIDS, type Gtid, type GtidSet, GtidSyntaxError } from './gtid/set.ts';
export { abbreviateGtids, formatGtidSet, parseGtidSet } from './gtid/text.ts';
