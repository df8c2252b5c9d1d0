/** What the serving primary checks after each observation of mysqld. */
import type { MemberContext } from '../context.ts';
import { endLoginDeadlock } from './blocked-logins.ts';

const MAX_CONNECTION_RAISES = 10;
/** Ten years. With a shorter timeout, a commit could return without an acknowledgement. */
const MIN_SEMI_SYNC_TIMEOUT_MS = 10 * 365 * 86_400_000;

export class PrimaryChecks {
  readonly #context: MemberContext;
  /** The epoch whose application account is written, or being written. */
  #completedEpoch: number | null = null;
  /** How often max_connections was raised for one start of mysqld. */
  #raises = { generation: 0, made: 0 };

  constructor(context: MemberContext) {
    this.#context = context;
  }

  run(epoch: number, waitsFor: number): void {
    this.#checkDurability(epoch, waitsFor);
    this.#completePromotion(epoch);
  }

  /** Kills a primary that does not enforce semi-sync (I1, fact 7), and helps replicas connect. */
  #checkDurability(epoch: number, waitsFor: number): void {
    const { log, supervisor, primaryState, observed } = this.#context;
    const semiSync = observed.observation?.semiSync;
    if (semiSync === undefined) return;
    const unacknowledgedBefore = primaryState.prepared?.unacknowledgedBefore ?? 0;
    const unacknowledged = semiSync.unacknowledgedCommits - unacknowledgedBefore;
    const safe =
      waitsFor === 0 ||
      (semiSync.sourceActive &&
        semiSync.sourceEnabled &&
        semiSync.waitForReplicaCount >= waitsFor &&
        semiSync.waitNoReplica &&
        semiSync.timeoutMs >= MIN_SEMI_SYNC_TIMEOUT_MS &&
        unacknowledged <= 0);
    if (!safe) {
      // The server's own counter is lost when it is killed.
      primaryState.countUnsafeCommits(Math.max(1, unacknowledged));
      this.#context.findings.report({
        type: 'CommitsAcknowledged',
        status: 'False',
        reason: 'UnacknowledgedCommits',
        message: `commits of epoch ${epoch} were not acknowledged by ${waitsFor} voter(s): rpl_semi_sync_* was changed manually, and the member was failed over. Check that the writes from that time exist on all members.`,
      });
      void supervisor.kill('SemiSyncNotEnforced', { epoch, semiSync }).catch(() => undefined);
      return;
    }
    // This comes first because it needs an idle session: the agent cannot log in either.
    endLoginDeadlock(this.#context).catch((error: unknown) =>
      log.debug({ error: String(error) }, 'cannot check for blocked logins'),
    );
    if (semiSync.sourceClients < waitsFor) this.#raiseMaxConnections(waitsFor);
    const unsafe = observed.observation?.unsafeSettings ?? [];
    if (unsafe.length === 0) {
      this.#context.findings.clear('ConfigApplied');
      return;
    }
    this.#context.findings.report({
      type: 'ConfigApplied',
      status: 'False',
      reason: 'UnsafeSettings',
      message: `${unsafe.join(', ')} were changed at run time and no longer guarantee durability; restart this member`,
    });
  }

  /**
   * Replicas share max_connections with clients, which can use every connection for as long as
   * their commits are unacknowledged. A client may take an added connection first, so this is
   * repeated, up to a limit.
   */
  #raiseMaxConnections(count: number): void {
    const { server, log } = this.#context;
    const { generation } = server;
    const before = this.#raises.generation === generation ? this.#raises.made : 0;
    if (before >= MAX_CONNECTION_RAISES) return;
    const work = async (): Promise<void> => {
      if (!(await server.sql.raiseMaxConnections(count))) return;
      this.#raises = { generation, made: before + 1 };
      log.warn({ places: count }, 'raised max_connections so that replicas can connect');
    };
    work().catch((error: unknown) =>
      log.debug({ error: String(error) }, 'cannot raise max_connections'),
    );
  }

  /**
   * Removes the old replication channel and updates the application account, once in each epoch.
   * The write waits for acknowledgements, so it runs outside the member's turn, where it cannot
   * delay fencing or a promise.
   */
  #completePromotion(epoch: number): void {
    if (this.#completedEpoch === epoch) return;
    this.#completedEpoch = epoch;
    const { server, credentials, log } = this.#context;
    const work = async (): Promise<void> => {
      // Deferred until now, because it takes as long as the whole promotion.
      await server.sql.resetReplicaIfApplied();
      await server.sql.ensureApplicationAccount(credentials.application);
    };
    work().catch((error: unknown) => {
      log.warn({ epoch, error: String(error) }, 'cannot update the application account; retrying');
      this.#completedEpoch = null;
    });
  }
}
