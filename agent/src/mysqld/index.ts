/** The agent's mysqld: its process, its files and what is said to it. */
export { CloneError, MysqlStatementError, MysqlUnreachableError } from '@radondb/mysql/client';
export { MysqldStartError } from '@radondb/mysql/server';
export { MysqldStateError, RewindFailedError, UnsafeServerError } from './errors.ts';
export { type MysqldLayout, mysqldLayout } from './layout.ts';
export { createMysqldServer } from './mysqld-server.ts';
