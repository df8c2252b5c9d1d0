import path from 'node:path';

/** The paths of a member's mysqld. */
export interface MysqldLayout {
  readonly root: string;
  /** The data folder in use. */
  readonly data: string;
  /** An initialization in progress, which does not count as data. */
  readonly initialising: string;
  /** The data directory of the temporary server that runs CLONE. */
  readonly scratch: string;
  /** The target of a clone. It counts as data once the swap marker exists. */
  readonly incoming: string;
  readonly evidence: string;
  /** mysqld's tmpdir, emptied at each start. */
  readonly temporary: string;
  readonly log: string;
  /** The error log of the temporary servers of the last clone. */
  readonly cloneLog: string;
  readonly startsFile: string;
  readonly swapFile: string;
}

/** The executed GTIDs that are in no binlog. In the data directory, so it moves with the data. */
export const BASE_FILE = 'radondb-base.json';
/** The record of an unverified rewind. In the data directory, so it moves with the binlog. */
export const REWIND_FILE = 'radondb-rewind.json';
/** Inside `incoming`: it is an unfinished load, which can be continued. */
export const LOAD_FILE = 'radondb-load.json';
export const PREVIOUS_PREFIX = 'mysql.old-';
/** Inside a data folder; written by mysqld. */
export const PID_FILE = 'mysqld.pid';
/** Relative to the data directory, because socket paths are limited to 107 bytes. */
export const SOCKET_FILE = 'mysqld.sock';

export function mysqldLayout(directory: string): MysqldLayout {
  const root = path.resolve(directory);
  return {
    root,
    data: path.join(root, 'mysql'),
    initialising: path.join(root, 'mysql.new-initialise'),
    scratch: path.join(root, 'mysql.new-scratch'),
    incoming: path.join(root, 'mysql.new'),
    evidence: path.join(root, 'evidence'),
    temporary: path.join(root, 'tmp'),
    log: path.join(root, 'logs', 'mysqld.log'),
    cloneLog: path.join(root, 'logs', 'clone.log'),
    startsFile: path.join(root, 'agent', 'mysqld-starts.json'),
    swapFile: path.join(root, 'agent', 'mysqld-swap.json'),
  };
}
