/** The agent's mysqld: its process, its files and its SQL interface. */
export { MysqldStartError } from '@radondb/mysql/server';
export { MysqldStateError } from './errors.ts';
export { createMysqldServer } from './mysqld-server.ts';
