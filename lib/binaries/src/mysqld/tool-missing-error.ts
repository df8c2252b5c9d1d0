import type { PassedOver } from './types.ts';

/** Stable codes for why no usable mysqld is available. */
export type ToolMissingCode =
  | 'not-found'
  | 'env-unusable'
  | 'unsupported-platform'
  | 'debian-mirror-missing'
  | 'offline'
  | 'disk-full'
  | 'cache-not-writable'
  | 'wrong-series'
  | 'digest-mismatch'
  | 'fetch-failed';

export type ToolMissingDetails = {
  readonly code: ToolMissingCode;
  /** What is wrong, as a sentence without its full stop. */
  readonly problem: string;
  readonly passedOver?: readonly PassedOver[];
  /** Why each source of downloads failed. */
  readonly failures?: readonly string[];
  /** Replaces the advice to install MySQL. */
  readonly remedy?: string;
  readonly cause?: unknown;
};

const REMEDY =
  'Install MySQL 8.4 or 9.7 so that mysqld is on PATH, or set RADONDB_MYSQLD=/path/to/mysqld.';

/** No usable MySQL is available. The message lists the rejected candidates and the remedy. */
export class ToolMissingError extends Error {
  override readonly name = 'ToolMissingError';
  readonly code: ToolMissingCode;
  readonly problem: string;
  readonly passedOver: readonly PassedOver[];

  constructor(details: ToolMissingDetails) {
    const { passedOver = [], failures = [], remedy = REMEDY } = details;
    const tried = [...passedOver.map((it) => `${it.path}: ${it.reason}`), ...failures];
    const list = tried.length === 0 ? '. ' : `:\n${tried.map((it) => `  ${it}\n`).join('')}`;
    super(`${details.problem}${list}${remedy}`, { cause: details.cause });
    this.code = details.code;
    this.problem = details.problem;
    this.passedOver = passedOver;
  }
}
