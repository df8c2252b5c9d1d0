/**
 * All servers of a node share the kernel's `fs.aio-max-nr`, and mysqld exits if too little of it is
 * left. InnoDB can simulate asynchronous I/O instead, which is slower under heavy load.
 */
import { NO_AIO } from './log-tail.ts';
import { MysqldStartError } from './start-error.ts';

export const SIMULATED_AIO = '--innodb-use-native-aio=OFF';

let isUnavailable = false;

/** Whether a server of this process has failed for that reason. Later ones then do without. */
export function lacksNativeAio(): boolean {
  return isUnavailable;
}

/** Repeats a start that has failed for lack of asynchronous I/O. */
export async function withAioFallback<T>(start: () => Promise<T>): Promise<T> {
  try {
    return await start();
  } catch (error) {
    if (!(error instanceof MysqldStartError) || error.hint !== NO_AIO) throw error;
    isUnavailable = true;
    return await start();
  }
}
