/** What `doctor` says about one thing. */
export interface Finding {
  readonly level: 'ok' | 'warning' | 'problem';
  /** Stable, for programs: `crds`, `webhook`, … */
  readonly check: string;
  readonly message: string;
  /** What to do; null when all is well. */
  readonly todo: string | null;
  /** Command lines to which `todo` refers. */
  readonly commands?: readonly string[];
}

export const ok = (check: string, message: string): Finding => ({
  ...{ level: 'ok', check, message, todo: null },
});

export const warning = (check: string, message: string, todo: string): Finding => ({
  ...{ level: 'warning', check, message, todo },
});

export const problem = (check: string, message: string, todo: string): Finding => ({
  ...{ level: 'problem', check, message, todo },
});
