/** The agent's code for SQL text, which `radondb dump` and `radondb import` share. */
export * from '@radondb/mysql/sql/changes';
export * from '@radondb/mysql/sql/collation-rules';
export * from '@radondb/mysql/sql/definition-rules';
export * from '@radondb/mysql/sql/dependency-order';
export * from '@radondb/mysql/sql/exact-columns';
export * from '@radondb/mysql/sql/input-error';
export * from '@radondb/mysql/sql/lexis';
export * from '@radondb/mysql/sql/literals';
export * from '@radondb/mysql/sql/memory';
export * from '@radondb/mysql/sql/names';
export { type Piece, rejectClientCommand, Splitter } from '@radondb/mysql/sql/splitter';
export * from '@radondb/mysql/sql/sql-modes';
export * from '@radondb/mysql/sql/statement';
export * from '@radondb/mysql/sql/tokens';
