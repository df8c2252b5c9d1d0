/** What the steps of `restore --table` share. */
import type { KubeAccess } from '../../kube/connect.ts';
import type { Terminal } from '../../terminal.ts';
import type { Routes } from './routes.ts';
import type { Watcher } from './watcher.ts';

export interface Command {
  /** Of the running cluster. */
  readonly name: string;
  readonly access: KubeAccess;
  readonly terminal: Terminal;
  readonly routes: Routes;
  readonly watcher: Watcher;
  /** Whether the user may renew the expiry of the scratch cluster. */
  readonly mayPatch: boolean;
  /** `--yes` */
  readonly isConfirmed: boolean;
  /** Prints each text once. */
  warn(text: string): void;
}
