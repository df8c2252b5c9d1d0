import path from 'node:path';

/** Where everything of one member's mysqld lies. */
export interface MysqldLayout {
  readonly root: string;
  /** The data folder in use. */
  readonly data: string;
  /** An initialise in progress; it counts as nothing. */
  readonly initialising: string;
  /** The server that a clone is driven through. */
  readonly scratch: string;
  /** Where a clone is written to. It is data once the swap marker names it. */
  readonly incoming: string;
  readonly evidence: string;
  /** For mysqld's own files, emptied at each start. */
  readonly temporary: string;
  readonly log: string;
  readonly startsFile: string;
  readonly swapFile: string;
}

/** GTIDs of the data that stand in no binlog; written by the agent into the data folder, so that it moves with the data. */
export const BASE_FILE = 'radondb-base.json';
/** A rewind that was begun and is not yet verified; beside the binlog that it cuts, so that it moves with the data. */
export const REWIND_FILE = 'radondb-rewind.json';
/** Inside `incoming`: it is an unfinished load, which can be continued. */
export const LOAD_FILE = 'radondb-load.json';
/** Folders of earlier data are `mysql.old-N`. */
export const PREVIOUS_PREFIX = 'mysql.old-';
/** Inside a data folder; written by mysqld. */
export const PID_FILE = 'mysqld.pid';
/** Inside a data folder: paths of sockets are limited to 107 bytes, and a relative name always fits. */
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
    startsFile: path.join(root, 'agent', 'mysqld-starts.json'),
    swapFile: path.join(root, 'agent', 'mysqld-swap.json'),
  };
}
