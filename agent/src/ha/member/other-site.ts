import type { GtidSet } from '@radondb/api';
import type { SiteStatus } from '@radondb/api/agent-protocol';
import type { SiteLink } from '../site-ports.ts';

/** What the rest of a member may know about the other site. `site/state.ts` implements it. */
export interface OtherSite {
  /** Null in a pod without a link. */
  readonly link: Pick<SiteLink, 'openTunnel' | 'closeTunnel' | 'seeds' | 'isDonor'> | null;
  /** The last status of the other site, and when it arrived. */
  readonly heard: { readonly status: SiteStatus; readonly monotonicMs: number } | null;
  /** The last executed set that the other site reported while it was active. */
  readonly lastExecuted: { readonly gtids: string; readonly atMs: number } | null;
  isLinkUp(): boolean;
  /** Compares the executed set of this member with that of the active site. */
  measureLag(executed: GtidSet): void;
  /** Whether this member is on a standby, and too far behind the active site to serve reads. */
  isTooFarBehind(): boolean;
  /**
   * The time since a standby's member had all data of the active site. It is 0 if that is too short
   * to be measured, and infinite if the member has not had it since the agent started.
   */
  behindMs(): number;
}
