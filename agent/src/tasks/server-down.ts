/** For tasks that keep running while mysqld stops. */
import { MysqlStatementError, MysqlUnreachableError } from '@radondb/mysql/client';
import { ER_SERVER_SHUTDOWN } from '@radondb/proxy/protocol';

/** The member reports a mysqld that is down or shutting down. @throws any other error */
export function ignoreServerDown(error: unknown): void {
  const isStopping = error instanceof MysqlStatementError && error.errno === ER_SERVER_SHUTDOWN;
  if (!isStopping && !(error instanceof MysqlUnreachableError)) throw error;
}
