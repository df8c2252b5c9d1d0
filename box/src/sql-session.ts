/** The agent's MySQL session, for the command line. Unlike sql-text.ts, it loads the driver. */
export * from '@radondb/mysql/client/connection';
export * from '@radondb/mysql/client/programs';
