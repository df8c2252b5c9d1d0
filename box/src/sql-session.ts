/** The agent's MySQL session, for the command line. Unlike sql-text.ts, it loads the driver. */
export * from '@radondb/agent/sql/connection';
export * from '@radondb/agent/sql/programs';
