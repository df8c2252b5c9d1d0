import { type GtidSet, parseGtidSet } from '@radondb/api';
import type { SiteStatus } from '@radondb/api/agent-protocol';
import type { PeerSiteStatus, SiteLink } from '../../site-ports.ts';
import { LagMeter } from '../../sites/lag.ts';
import type { MemberContext, Needs } from '../context.ts';
import type { OtherSite } from '../other-site.ts';

/** The link counts as down when the other site has been silent for this long. */
const LINK_UP_MS = 3_000;
/** The sites compare their GTID sets twice a second. A lower limit would only measure that. */
const MIN_LAG_LIMIT_MS = 3_000;

export interface SiteContext extends MemberContext {
  readonly otherSite: Readonly<SiteState>;
}

/** What a member knows about the other site. */
export class SiteState implements OtherSite {
  link: SiteLink | null = null;
  heard: OtherSite['heard'] = null;
  lastExecuted: OtherSite['lastExecuted'] = null;
  /** Where this member saved the binlogs of a diverged GTID set. */
  evidence: { readonly gtids: string; readonly folder: string } | null = null;
  readonly #ports: Needs<'clock' | 'cluster' | 'config'>;
  readonly #lag = new LagMeter();
  /** When this site was last active and heard that the other one was not. */
  #activeAtMs = -Infinity;

  constructor(ports: Needs<'clock' | 'cluster' | 'config'>) {
    this.#ports = ports;
  }

  attach(link: SiteLink): void {
    this.link = link;
  }

  recordStatus(status: SiteStatus): void {
    const { clock } = this.#ports;
    this.heard = { status, monotonicMs: clock.monotonicMs() };
    if (status.role === 'active' && status.executed !== null)
      this.lastExecuted = { gtids: status.executed, atMs: clock.unixMs() };
  }

  recordEvidence(gtids: string, folder: string): void {
    this.evidence = { gtids, folder };
  }

  latest(): PeerSiteStatus | null {
    const { heard } = this;
    const nowMs = this.#ports.clock.monotonicMs();
    return heard && { status: heard.status, ageMs: nowMs - heard.monotonicMs };
  }

  isLinkUp(): boolean {
    return (this.latest()?.ageMs ?? LINK_UP_MS) < LINK_UP_MS;
  }

  measureLag(executed: GtidSet): void {
    if (this.heard === null) return;
    const { cluster, clock } = this.#ports;
    const { status, monotonicMs: atMs } = this.heard;
    if (status.role === 'active' && status.executed !== null) {
      const active = { executed: parseGtidSet(status.executed), atMs };
      this.#lag.measure(active, executed, clock.monotonicMs());
    }
    // The former active site keeps serving reads through a planned switch.
    if (status.role === 'standby' && cluster.state.site?.role === 'active') this.#activeAtMs = atMs;
  }

  /** Without news from the active site, the data counts as old: that site may still be writing. */
  isTooFarBehind(): boolean {
    const { config, cluster } = this.#ports;
    const { site } = cluster.state;
    if (site?.role !== 'standby' || config.sites?.refusesStaleReads !== true) return false;
    if (site.diverged !== null) return true;
    return this.behindMs() > (config.maxLagMs ?? Infinity);
  }

  behindMs(): number {
    const { cluster, clock } = this.#ports;
    if (cluster.state.site?.role !== 'standby') return 0;
    const currentAtMs = Math.max(this.#lag.currentAtMs ?? -Infinity, this.#activeAtMs);
    const sinceMs = clock.monotonicMs() - currentAtMs;
    return sinceMs > MIN_LAG_LIMIT_MS ? sinceMs : 0;
  }
}
