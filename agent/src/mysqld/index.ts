/** The agent's mysqld: its process, its files and what is said to it. */
export { MysqldStartError } from '@radondb/mysql/server';
export { MysqldStateError } from './errors.ts';
export { createMysqldServer } from './mysqld-server.ts';
