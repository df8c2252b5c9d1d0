/** The agent's code for SQL text, which `radondb dump` and `radondb import` share. */
export * from '@radondb/agent/sql/changes';
export * from '@radondb/agent/sql/collation-rules';
export * from '@radondb/agent/sql/definition-rules';
export * from '@radondb/agent/sql/dependency-order';
export * from '@radondb/agent/sql/exact-columns';
export * from '@radondb/agent/sql/input-error';
export * from '@radondb/agent/sql/lexis';
export * from '@radondb/agent/sql/literals';
export * from '@radondb/agent/sql/memory';
export * from '@radondb/agent/sql/names';
export { type Piece, rejectClientCommand, Splitter } from '@radondb/agent/sql/splitter';
export * from '@radondb/agent/sql/sql-modes';
export * from '@radondb/agent/sql/statement';
export * from '@radondb/agent/sql/tokens';
