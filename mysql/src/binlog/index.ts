/** Binlogs and relay logs of a mysqld that is down, and the binlog's end of one that runs. */

export * from './binlog-files.ts';
export { BinlogTail } from './binlog-tail.ts';
export { ByteInput } from './byte-input.ts';
export * from './changes.ts';
export { commitUsOf, transactionLengthOf } from './commit-time.ts';
export * from './dump.ts';
export { BinlogCorruptError, BinlogEncryptedError } from './errors.ts';
export * from './event-reader.ts';
export { EVENT_TYPE, HEADER_BYTES, readHeader } from './event-types.ts';
export * from './file-head.ts';
export * from './gtid-events.ts';
export * from './log-index.ts';
export * from './long-transactions.ts';
export { xaInPayload } from './payload.ts';
export { queryLayout } from './query-event.ts';
export { readEvents } from './read-events.ts';
export * from './row-images.ts';
export { type BinlogScan, scanBinlog, scanRelayLogs } from './scan.ts';
export { readPreviousGtids, scanLogFile } from './scan-file.ts';
export { decodeTableMap, type TableMap } from './table-map.ts';
export { BinlogTailCollector, type BinlogTailSummary } from './tail.ts';
export * from './transaction-scanner.ts';
export { type BinlogTransaction, TransactionEnd, TransactionTracker } from './transactions.ts';
export { type XaChange, xidOf } from './xa.ts';
export { XidOrder } from './xid-order.ts';
