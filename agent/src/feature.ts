/** What an optional feature can add to the agent. See docs/development/extending-the-agent.md. */
import type { MemberHealth, MemberReport } from '@radondb/api';
import type { Registry } from 'prom-client';
import type { Member } from './ha/member/member.ts';
import type { SiteContext } from './ha/member/site/state.ts';
import type { MemberView } from './ha/member-view.ts';
import type { StartHooks } from './ha/ports.ts';
import type { Link } from './ha/sites/link.ts';
import type { AgentHandlers } from './http/agent-api.ts';
import type { BackgroundTask, TaskReport } from './tasks/task.ts';

export interface Feature extends Partial<StartHooks> {
  readonly tasks?: readonly BackgroundTask[];
  /** Called once, when the agent starts. A feature that only runs tasks does not need it. */
  create?(parts: FeatureParts): FeatureInstance;
}

export interface FeatureParts {
  readonly context: SiteContext;
  readonly member: Member;
  readonly view: MemberView;
  readonly link: Link;
  readonly registry: Registry;
  readonly isInContainer: boolean;
  /** The fields of the member's report that the running tasks have set. */
  taskReport(): TaskReport;
}

export interface FeatureInstance {
  readonly handlers?: AgentHandlers;
  /** Tasks that share state with the rest of this instance. */
  readonly tasks?: readonly BackgroundTask[];
  /** Fields of the member's report. Findings are added to the other findings. */
  report?(): Partial<MemberReport>;
  /** Changes the response of the status endpoint. Unlike `report`, it may read the disk. */
  amendStatus?(report: MemberReport): Promise<MemberReport>;
  /** Fields of the health report, which the member sends to its peers several times a second. */
  health?(): Partial<MemberHealth>;
  /** Called before each scrape of the metrics. */
  updateMetrics?(report: MemberReport): void;
  /** Fills the empty lead of a migrating cluster. */
  copyFromSource?(signal: AbortSignal): Promise<void>;
  /**
   * Called when the agent begins to stop. The agent exits after the returned promise has resolved.
   * @param closed resolves when no further write can succeed on this member
   */
  stop?(closed: Promise<void>): Promise<void>;
}
