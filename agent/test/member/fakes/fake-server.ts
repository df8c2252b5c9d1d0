/** An in-memory mysqld. It records each call in `journal`, and any call can fail or hang. */
import {
  collectGtids,
  EMPTY_GTIDS,
  type GtidSet,
  intersectGtids,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import { aborted, timeoutSignal } from '@radondb/runtime';
import type {
  ControlledMysqld,
  DiskContent,
  MysqldSql,
  MysqlObservation,
  RecoveryFindings,
  ReplicationSource,
  RewindOutcome,
} from '../../../src/ha/ports.ts';

type Exit = {
  readonly code: number | null;
  readonly signal: string | null;
  readonly generation: number;
};
type Verb =
  keyof MysqldSql | 'start' | 'clone' | 'scan' | 'saveEvidence' | 'rewind' | 'initialise' | 'stop';

export class UnreachableError extends Error {
  readonly code = 'MYSQL_UNREACHABLE';
}

export class FakeServer implements ControlledMysqld {
  state: 'down' | 'starting' | 'up' = 'down';
  generation = 0;
  pid: number | null = null;
  readonly journal: string[] = [];

  uuid: string;
  hasDataNow = true;
  executed: GtidSet = EMPTY_GTIDS;
  /** The host of the most recent replication source. */
  source: string | null = null;
  password: string | null = null;
  retrieved: GtidSet = EMPTY_GTIDS;
  /** In the binlog and only prepared: seen by a scan, committed by the next start (fact 4). */
  tail: GtidSet = EMPTY_GTIDS;
  clients = 0;
  offline = true;
  /** super_read_only. */
  readOnly = true;
  /** read_only. */
  clientsReadOnly = true;
  readOnlyObstacle: string | null = null;
  applying = false;
  delaySeconds = 0;
  receiver: { readonly source: string; readonly acknowledge: boolean } | null = null;
  wait: number | null = null;
  sourceActive = true;
  /** The number of connected semi-sync replicas. */
  replicas = 2;
  unacknowledged = 0;
  applierError: string | null = null;
  receiverError: string | null = null;
  syncsRelayLog = false;
  /** Commits that still wait for acknowledgements. */
  waiting = 0;
  /** Commits are waiting for disk space, and block super_read_only. */
  commitsHang = false;
  /** The timeout of `denyWrites` while commits hang. With null, it waits for its signal. */
  waitsForCommitsMs: number | null = null;
  stopsCleanly = true;
  /** The rule by which `rewind` refuses; otherwise it cuts the tail off. */
  rewindRefuses: string | null = null;
  /** The start after a rewind fails its verification. */
  rewindIsNotExact = false;
  #wasCut = false;
  /** The corruption error with which mysqld exited. */
  damaged: string | null = null;
  /** The GTID set after a clone. */
  donor: GtidSet = EMPTY_GTIDS;
  /** Why a clone's rows may not be the donor's. */
  cloneIsUnsound: string | null = null;

  readonly #listeners: ((exit: Exit) => void)[] = [];
  readonly #behaviour = new Map<Verb, 'fails' | 'hangs' | ((signal?: AbortSignal) => unknown)>();
  #hanging: ((error: Error) => void)[] = [];
  #barriers = 0;
  /** The port of the most recent replication source. */
  #port: number | null = null;

  constructor(uuid: string) {
    this.uuid = uuid;
  }

  /** `verb` fails, hangs until mysqld ends (or its signal aborts), or calls this first. */
  make(
    verb: Verb,
    behaviour: 'fails' | 'hangs' | 'works' | ((signal?: AbortSignal) => unknown),
  ): void {
    if (behaviour === 'works') this.#behaviour.delete(verb);
    else this.#behaviour.set(verb, behaviour);
  }

  /** Rejects all hanging calls. */
  release(): void {
    for (const reject of this.#hanging.splice(0)) reject(new UnreachableError('let go'));
  }

  calls(verb: string): number {
    return this.journal.filter((line) => line === verb || line.startsWith(`${verb} `)).length;
  }

  onExit(listener: (exit: Exit) => void): void {
    this.#listeners.push(listener);
  }

  exit(signal: string): void {
    if (this.state === 'down') return;
    this.state = 'down';
    this.pid = null;
    this.receiver = null;
    this.applying = false;
    this.waiting = 0;
    const ended = new UnreachableError('mysqld has ended');
    for (const reject of this.#hanging.splice(0)) reject(ended);
    for (const listener of this.#listeners)
      listener({ code: null, signal, generation: this.generation });
  }

  async hasData(): Promise<boolean> {
    return this.hasDataNow;
  }

  async initialise(signal: AbortSignal): Promise<void> {
    await this.#do('initialise', '', signal);
    this.hasDataNow = true;
  }

  /** The relay log transactions that the next start loses. */
  drops: GtidSet = EMPTY_GTIDS;

  /** The inconsistency that the next start reports. */
  unsound: string | null = null;
  lostXa = EMPTY_GTIDS;

  async start(signal: AbortSignal, found?: RecoveryFindings): Promise<void> {
    if (this.state !== 'down') throw new Error('is not down');
    this.state = 'starting';
    await this.#do('start', '', signal).finally(() => (this.state = 'down'));
    if (this.#wasCut && this.rewindIsNotExact)
      throw Object.assign(new Error('too much is there'), { code: 'REWIND_FAILED' });
    this.generation += 1;
    this.pid = 1_000 + this.generation;
    this.executed = unionGtids(this.executed, this.tail);
    this.tail = EMPTY_GTIDS;
    this.offline = true;
    this.readOnly = true;
    this.clientsReadOnly = true;
    this.wait = null;
    this.retrieved = subtractGtids(this.retrieved, this.drops);
    if (!isEmptyGtids(this.drops)) await found?.onLoss(this.drops);
    this.drops = EMPTY_GTIDS;
    if (this.unsound !== null) await found?.onUnsound(this.unsound, this.lostXa);
    this.unsound = null;
    this.state = 'up';
  }

  /** As by SIGSTOP. */
  stopped = false;

  /** Killed, and not reaped yet. */
  ending = false;

  pauseProcess(): void {
    this.journal.push('hold');
    this.stopped = true;
  }

  resumeProcess(): void {
    this.journal.push('resumeProcess');
    this.stopped = false;
  }

  closing = false;

  async isClosing(): Promise<boolean> {
    return this.closing;
  }

  isEnding(): boolean {
    return this.ending;
  }

  async isStopped(): Promise<boolean> {
    return this.stopped;
  }

  diskIsBusy = false;

  /** The connections that show the commit stage, and those of them that own a GTID. */
  committing: number[] = [];
  logging: number[] = [];

  async isDiskBusy(): Promise<boolean> {
    return this.diskIsBusy;
  }

  onKill(): void {}

  async kill(): Promise<void> {
    if (this.state === 'down') return;
    this.journal.push('kill');
    this.exit('SIGKILL');
  }

  async stop(): Promise<'clean' | 'killed'> {
    await this.#do('stop');
    this.exit('SIGTERM');
    return this.stopsCleanly ? 'clean' : 'killed';
  }

  readonly relayLog = { gateError: null, retryGate: () => false };

  failWriteback: (error: unknown) => void = () => {};

  onWritebackError(listener: (error: unknown) => void): void {
    this.failWriteback = listener;
  }

  async rotateErrorLog(): Promise<void> {
    this.journal.push('rotateErrorLog');
  }

  async damage(): Promise<string | null> {
    return this.damaged;
  }

  async scan(): Promise<DiskContent> {
    if (this.state !== 'down') throw new Error('scan of a mysqld that is not down');
    await this.#do('scan');
    return {
      binlog: unionGtids(this.executed, this.tail),
      relayLog: this.retrieved,
      purged: EMPTY_GTIDS,
      serverUuid: this.uuid,
    };
  }

  /** The arguments of the last clone. */
  cloning?: Parameters<ControlledMysqld['clone']>[1] & { donor: ReplicationSource };

  async clone(
    donor: ReplicationSource,
    options: Parameters<ControlledMysqld['clone']>[1],
  ): Promise<string | null> {
    this.cloning = { donor, ...options };
    await this.#do('clone', `${donor.port}`, options.signal);
    await options.beforeSwap({ executed: this.donor, unsound: this.cloneIsUnsound });
    if (this.state !== 'down') throw new Error('swap under a mysqld that is not down');
    this.journal.push('swap');
    this.damaged = null;
    this.hasDataNow = true;
    this.executed = this.donor;
    this.tail = EMPTY_GTIDS;
    this.retrieved = EMPTY_GTIDS;
    this.uuid = `${this.uuid.slice(0, -1)}f`;
    return this.cloneIsUnsound;
  }

  async removeData(): Promise<void> {
    if (this.state !== 'down') throw new Error('data of a mysqld that is not down');
    this.journal.push('removeData');
    this.hasDataNow = false;
    this.executed = EMPTY_GTIDS;
    this.retrieved = EMPTY_GTIDS;
    this.tail = EMPTY_GTIDS;
  }

  async dropPrevious(): Promise<void> {
    this.journal.push('dropPrevious');
  }

  async saveEvidence(evidence: { readonly content: GtidSet }): Promise<string> {
    await this.#do('saveEvidence', evidence.content.toString());
    return '/evidence/1';
  }

  noOps: GtidSet = EMPTY_GTIDS;

  async areNoOps(gtids: GtidSet): Promise<boolean> {
    return isEmptyGtids(subtractGtids(gtids, this.noOps));
  }

  async renewServerUuid(): Promise<void> {
    this.journal.push('renewServerUuid');
  }

  async rewind(request: {
    readonly beyond: (content: GtidSet) => GtidSet;
  }): Promise<RewindOutcome> {
    if (this.state !== 'down') throw new Error('rewind of a mysqld that is not down');
    const void_ = request.beyond(this.tail);
    await this.#do('rewind', void_.toString());
    if (isEmptyGtids(void_)) return { kind: 'nothing' };
    if (this.rewindRefuses !== null)
      return { kind: 'refuse', rule: this.rewindRefuses, why: 'as the test wants' };
    this.tail = subtractGtids(this.tail, void_);
    this.uuid = `${this.uuid.slice(0, -1)}e`;
    this.#wasCut = true;
    return { kind: 'cut', void_, evidence: '/evidence/1' };
  }

  async #do(verb: Verb, detail = '', signal?: AbortSignal): Promise<void> {
    this.journal.push(detail === '' ? verb : `${verb} ${detail}`);
    signal?.throwIfAborted();
    const behaviour = this.#behaviour.get(verb);
    const { state } = this;
    // Register it synchronously, because a test may release it as soon as it is in the journal.
    const hangs = behaviour === 'hangs' ? this.#hang(signal) : null;
    await new Promise((resolve) => setImmediate(resolve));
    if (state === 'up' && this.state !== 'up') throw new UnreachableError('mysqld has ended');
    if (behaviour === 'fails') throw new UnreachableError(`${verb} fails`);
    if (hangs !== null) await hangs;
    if (typeof behaviour === 'function') await behaviour(signal);
    signal?.throwIfAborted();
  }

  /** Rejects when it is released, or when its signal aborts. */
  #hang(signal?: AbortSignal): Promise<never> {
    const hanging = new Promise<never>((_, reject) => {
      this.#hanging.push(reject);
      if (signal?.aborted === true) reject(signal.reason as Error);
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    });
    hanging.catch(() => {});
    return hanging;
  }

  async #sql(verb: keyof MysqldSql, detail = '', signal?: AbortSignal): Promise<void> {
    if (this.state !== 'up') throw new UnreachableError(`${verb}: mysqld is ${this.state}`);
    const { generation } = this;
    await this.#do(verb, detail, signal);
    if ((this.state as string) !== 'up' || generation !== this.generation)
      throw new UnreachableError(`${verb}: mysqld has ended`);
  }

  observation(): MysqlObservation {
    return {
      version: '9.7.4',
      serverUuid: this.uuid,
      executed: this.executed,
      retrieved: this.retrieved,
      purged: EMPTY_GTIDS,
      readOnly: this.clientsReadOnly,
      superReadOnly: this.readOnly,
      offline: this.offline,
      connections: this.clients,
      committing: this.committing,
      binlogBytes: 0,
      source: null,
      receiver: this.receiver === null || this.receiverError !== null ? 'OFF' : 'ON',
      receiverError: this.receiverError,
      applierRunning: this.applying,
      applierError: this.applierError,
      lagMs: 0,
      semiSync: {
        sourceEnabled: this.wait !== null,
        sourceActive: this.wait !== null && this.sourceActive,
        sourceClients: this.replicas,
        waitForReplicaCount: this.wait ?? 0,
        timeoutMs: 100_000_000_000_000,
        waitNoReplica: true,
        waitPoint: 'AFTER_SYNC',
        waitSessions: this.waiting,
        unacknowledgedCommits: this.unacknowledged,
        acknowledgedCommits: 0,
        replicaEnabled: this.receiver?.acknowledge ?? false,
        replicaActive: this.receiver?.acknowledge ?? false,
      },
      syncsRelayLog: this.syncsRelayLog,
      unsafeSettings: [],
    };
  }

  #apply(set: GtidSet): void {
    this.executed = unionGtids(this.executed, intersectGtids(this.retrieved, set));
  }

  readonly sql: MysqldSql = {
    waits: async () => {
      await this.#sql('waits');
      return this.observation().semiSync;
    },
    observe: async () => {
      await this.#sql('observe');
      return this.observation();
    },
    answer: async (ms, signal) => await this.#sql('answer', '', timeoutSignal(ms, signal)),
    isPingQueued: async () => false,
    ping: async (ms, signal) => await this.#sql('ping', '', timeoutSignal(ms, signal)),
    isWritingBinlog: async (ids) => {
      await this.#sql('isWritingBinlog');
      return ids.some((id) => this.logging.includes(id));
    },
    stopReceiver: async () => {
      await this.#sql('stopReceiver');
      this.receiver = null;
      return true;
    },
    onBlockersKilled: () => {},
    isApplying: async () => false,
    applierPosition: async () => null,
    content: async () => {
      await this.#sql('content');
      const { executed, retrieved, uuid } = this;
      const superReadOnly = this.readOnly;
      return { superReadOnly, executed, retrieved, purged: EMPTY_GTIDS, serverUuid: uuid };
    },
    aim: async (source) => {
      await this.#sql('aim', String(source.port));
    },
    follow: async (source, { acknowledge, delaySeconds = 0, onDrop }) => {
      const unapplied = subtractGtids(this.retrieved, this.executed);
      const isAnother = this.#port !== null && this.#port !== source.port;
      this.#port = source.port;
      if (isAnother && this.applierError !== null && !isEmptyGtids(unapplied)) {
        if (onDrop === undefined) throw new Error('a new source would drop what is not applied');
        await onDrop(unapplied, 'next');
        this.journal.push('drop');
        this.retrieved = EMPTY_GTIDS;
      }
      this.source = source.host;
      this.password = source.password;
      await this.#sql('follow', `${source.port} ${acknowledge ? 'acknowledging' : 'silent'}`);
      this.receiver = { source: `${source.host}:${source.port}`, acknowledge };
      this.delaySeconds = delaySeconds;
      this.applying = true;
      this.wait = null;
    },
    startApplier: async () => {
      await this.#sql('startApplier');
      this.applying = true;
      if (this.applierError === null) this.#apply(this.retrieved);
    },
    stopApplier: async () => {
      await this.#sql('stopApplier');
      this.applying = false;
    },
    resetReplicaIfApplied: async () => {
      await this.#sql('resetReplicaIfApplied');
      return true;
    },
    applyUpTo: async (void_) => {
      await this.#sql('applyUpTo', void_.toString());
      this.#apply(subtractGtids(this.retrieved, void_));
      this.applying = false;
      return true;
    },
    waitExecuted: async (set, { signal }) => {
      await this.#sql('waitExecuted', '', signal);
      return isEmptyGtids(subtractGtids(set, this.executed));
    },
    resetReplica: async () => {
      await this.#sql('resetReplica');
      this.retrieved = EMPTY_GTIDS;
      this.receiver = null;
    },
    configureSource: async (w) => {
      await this.#sql('configureSource', String(w));
      this.wait = w;
    },
    rotateBinlog: async () => await this.#sql('rotateBinlog'),
    setWaitCount: async (w) => {
      await this.#sql('setWaitCount', String(w));
      this.wait = w;
    },
    admitReplicas: async (accounts) =>
      await this.#sql(
        'admitReplicas',
        accounts.map(({ user, joined }) => (joined === '' ? user : `${user}@${joined}`)).join(','),
      ),
    nudge: async (epoch) => await this.#sql('nudge', String(epoch)),
    secureAccounts: async () => null,
    allowWrites: async (staysReadOnly) => {
      await this.#sql('allowWrites');
      this.readOnly = false;
      if (!staysReadOnly) this.clientsReadOnly = false;
    },
    enforceReadOnly: async () => {
      await this.#sql('enforceReadOnly');
      this.clientsReadOnly = true;
      return this.readOnlyObstacle;
    },
    barrier: async (epoch) => {
      await this.#sql('barrier', String(epoch));
      this.#barriers += 1;
      const written = collectGtids([
        { uuid: this.uuid, number: 100 * this.generation + this.#barriers },
      ]);
      this.executed = unionGtids(this.executed, written);
      return written;
    },
    open: async (staysReadOnly) => {
      await this.#sql('open');
      if (!staysReadOnly) this.clientsReadOnly = false;
      this.readOnly = false;
      this.offline = false;
    },
    allowReadOnlyClients: async () => {
      await this.#sql('allowReadOnlyClients');
      this.offline = false;
    },
    shut: async (_deadlineMs, onClosing) => {
      await this.#sql('shut');
      if (!this.offline) onClosing?.(this.clients);
      this.offline = true;
    },
    denyWrites: async (_deadlineMs: number, signal?: AbortSignal) => {
      await this.#sql('denyWrites');
      if (this.commitsHang) {
        const ends = signal === undefined ? [] : [signal];
        if (this.waitsForCommitsMs !== null) ends.push(AbortSignal.timeout(this.waitsForCommitsMs));
        await aborted(AbortSignal.any(ends));
        return false;
      }
      this.readOnly = true;
      this.clientsReadOnly = true;
      return true;
    },
    raiseMaxConnections: async (places: number) => {
      await this.#sql('raiseMaxConnections', String(places));
      return true;
    },
    endLongWrites: async () => false,
    areCommitsStalled: async () => {
      await this.#sql('areCommitsStalled');
      return this.commitsHang;
    },
    isQuiet: async () => {
      await this.#sql('isQuiet');
      return this.waiting === 0;
    },
    longTransactions: async () => {
      await this.#sql('longTransactions');
      return [];
    },
    proxiedSessions: async () => {
      await this.#sql('proxiedSessions');
      return { all: 0, inTransaction: 0, events: 0 };
    },
    accountsThatBypassFence: async () => [],
    setGlobals: async () => await this.#sql('setGlobals'),
    ensureApplicationAccount: async () => await this.#sql('ensureApplicationAccount'),
    write: async () => {
      throw new Error('this server speaks no SQL');
    },
    close: async () => undefined,
  };
}
