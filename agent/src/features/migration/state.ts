import type {
  MigrationActivity,
  MigrationProblem,
  MigrationReport,
  MigrationSettings,
} from '@radondb/api/agent-protocol';
import { Bell } from '@radondb/runtime';
import type { SiteContext } from '../../ha/member/site/state.ts';

export interface MigrationContext extends SiteContext {
  readonly migration: Readonly<MigrationState>;
}

type Activity = { readonly [Key in keyof MigrationActivity]?: MigrationActivity[Key] | undefined };

/** What a member knows about its cluster's migration. It is lost with the agent. */
export class MigrationState {
  /** Null until the controller has sent them. */
  settings: MigrationSettings | null = null;
  /** Wakes the copy or the lead when the settings change. They never wait at the same time. */
  readonly changed = new Bell();
  /** Only the lead has one. */
  activity: Activity = {};
  problem: MigrationProblem | null = null;
  /** Only a primary that watches the source has one. */
  source: NonNullable<MigrationReport['source']> | null = null;

  configure(settings: MigrationSettings | null): void {
    this.settings = settings;
    this.changed.ring();
  }

  /** The returned function has no effect after `reset`, so work that ends late reports nothing. */
  activityReporter(): (change: Activity) => void {
    const { activity } = this;
    return (change) => void Object.assign(activity, change);
  }

  recordProblem(problem: MigrationProblem | null): void {
    this.problem = problem;
  }

  recordSource(source: MigrationState['source']): void {
    this.source = source;
  }

  reset(): void {
    this.activity = {};
    this.problem = null;
  }
}
