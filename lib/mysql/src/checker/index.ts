/**
 * What the drill and the chaos program share: clients with deadlines, and the check of their
 * writes.
 */
export * from './availability.ts';
export * from './mysql-connection.ts';
export * from './mysql-outcome.ts';
export * from './percentile.ts';
export * from './set-checker.ts';
