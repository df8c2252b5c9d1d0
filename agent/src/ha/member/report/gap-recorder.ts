/** Feeds core/write-gaps.ts on the primary, and writes each gap to the cluster log. */
import type { MemberHealth } from '@radondb/api';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import { type Blocked, type Gap, MIN_GAP_MS, WriteGaps } from '../../core/write-gaps.ts';
import type { MemberContext } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { isLead, servingEpoch } from '../roles.ts';
import { isSwitchingOver } from '../switchover/drain-clients.ts';

/** Two intervals of the observer. After one, a commit may have just begun on an idle server. */
const COMMIT_WAIT_MS = 900;
const PROPOSE_MS = 1_000;

export class GapRecorder {
  readonly #context: MemberContext;
  #watched: { readonly epoch: number; readonly gaps: WriteGaps } | null = null;
  #sampledAtMs = Number.POSITIVE_INFINITY;
  #proposeAtMs = 0;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** @param lateMs the part of a delay that a lack of CPU time explains, during which mysqld runs */
  sample(nowMs: number, lateMs: number): void {
    const { cluster, primaryState } = this.#context;
    const { epoch } = cluster.state;
    const forMs = nowMs - this.#sampledAtMs;
    this.#sampledAtMs = nowMs;
    if (this.#watched?.epoch !== epoch) {
      const isPrimary = primaryState.prepared?.epoch === epoch && !isLead(this.#context);
      this.#watched = isPrimary ? { epoch, gaps: new WriteGaps() } : null;
    }
    if (this.#watched === null) return;
    const { gaps } = this.#watched;
    if (forMs - lateMs >= MIN_GAP_MS) gaps.note(nowMs, { cause: 'was suspended', forMs });
    gaps.note(nowMs, whyBlocked(this.#context, nowMs));
    if (gaps.unrecorded !== null && nowMs >= this.#proposeAtMs) this.#record(gaps, gaps.unrecorded);
  }

  get reported(): Pick<MemberHealth, 'outageForMs'> {
    const { cluster, clock } = this.#context;
    const sinceMs = this.#watched?.epoch === cluster.state.epoch && this.#watched.gaps.sinceMs;
    return sinceMs ? { outageForMs: Math.round(clock.monotonicMs() - sinceMs) } : {};
  }

  #record(gaps: WriteGaps, gap: Gap): void {
    const { cluster, clock, config, log } = this.#context;
    // Before the first `open` is applied, this entry would open the epoch on an agent of 0.6.0.
    const { epoch, barrier = null } = currentPrimaryTerm(cluster.state) ?? { epoch: 0 };
    if (barrier === null) return;
    const [atMs, nowMs] = [clock.unixMs(), clock.monotonicMs()];
    this.#proposeAtMs = nowMs + PROPOSE_MS;
    const interruption = {
      member: config.member,
      cause: `${config.member} ${gap.cause}`,
      fromMs: Math.round(atMs - nowMs + gap.fromMs),
      untilMs: Math.round(atMs - nowMs + gap.untilMs),
    };
    const entry = { kind: 'open', epoch, barrier, atMs, steps: [], interruption } as const;
    cluster.propose(entry, { timeoutMs: PROPOSE_MS }).then(
      () => {
        gaps.markRecorded(gap);
        this.#proposeAtMs = 0;
      },
      (error: unknown) => log.debug({ error: String(error) }, 'cannot record an interruption'),
    );
  }
}

function whyBlocked(context: MemberContext, nowMs: number): Blocked | null {
  const { supervisor, observed, server } = context;
  const { commits, hungSinceMs } = observed;
  // An agent that is short of CPU time can stall right after it has paused mysqld.
  if (supervisor.isPaused)
    return { cause: 'lost its lease, and paused mysqld', forMs: nowMs - supervisor.pausedAtMs };
  if (isSwitchingOver(context)) return { cause: 'began a switchover, which was canceled' };
  if (servingEpoch(context) === null || liveEpoch(supervisor.exiting, server) !== null)
    return { cause: 'did not accept clients' };
  if (hungSinceMs !== null) return { cause: 'did not respond', forMs: nowMs - hungSinceMs };
  if (observed.space === 'none') return { cause: 'had no disk space' };
  if (commits === null || commits.waitedMs < COMMIT_WAIT_MS) return null;
  // The session that waits for the acknowledgement is not among those in the commit stage.
  if (commits.waiting.length === 0 && !observed.observation?.semiSync.waitSessions) return null;
  const { lacksAcknowledgements, atMs } = commits.last;
  const cause = lacksAcknowledgements ? 'waited for acknowledgements' : 'finished no commit';
  return { cause, forMs: nowMs - atMs + commits.waitedMs };
}
