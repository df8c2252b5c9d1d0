/** Wraps every operation that starts a mysqld. It may rewrite my.cnf and repeat `work`. */
export interface StartGuard {
  /** For a start of the member's own data. */
  start(work: () => Promise<void>): Promise<void>;
  /** For an initialization or a clone. */
  run<T>(work: () => Promise<T>): Promise<T>;
}

/** For a my.cnf that the agent does not write. */
export const UNGUARDED: StartGuard = { start: (work) => work(), run: (work) => work() };
