/** The lead of a migrating cluster replicates from the source, verifies the rows and cuts over. */

import { isDeepStrictEqual } from 'node:util';
import { subtractGtids, unionGtids } from '@radondb/api';
import type { MigrationProblem, MigrationSettings } from '@radondb/api/agent-protocol';
import type { ServerLogin } from '@radondb/mysql/client';
import { anySignal, Bell, messageOf } from '@radondb/runtime';
import { noOpsOf } from '../../ha/core/cluster-log.ts';
import type { SourceFacts } from '../../ha/core/migration.ts';
import { isMigrating } from '../../ha/core/site.ts';
import type { Member } from '../../ha/member/member.ts';
import { recordOwnNoOps } from '../../ha/member/replication/no-ops.ts';
import { isLeading } from '../../ha/member/roles.ts';
import { SupersededError } from '../../ha/member/superseded-error.ts';
import { cutOver } from './cut-over.ts';
import { SourceReview } from './review.ts';
import { SchemaGuard } from './schema-guard.ts';
import { readAppliedStatements } from './source/applied-statements.ts';
import { addressOf } from './source/channel.ts';
import { problemOfChannel, problemOfFormat, problemOfHistory } from './source/problems.ts';
import { SourceLag } from './source/source-lag.ts';
import { readerOf, type SourceReader } from './source/source-reader.ts';
import { pointAtSource, receiveFromSource } from './source-channel.ts';
import type { MigrationContext } from './state.ts';
import { Verification } from './verification.ts';
import { SourceWatch } from './watch.ts';

const POLL_MS = { following: 1_000, cuttingOver: 100, idle: 5_000 };
const STOP_MS = 5_000;
/** A comparison is pointless while statement-based events keep arriving. */
const WITHOUT_STATEMENTS_MS = 10_000;

/** Runs on every member, for as long as the agent does. */
export async function leadMigration(
  context: MigrationContext,
  member: Pick<Member, 'inTurn'>,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, migration } = context;
  const bell = new Bell();
  const watch = new SourceWatch(context);
  let ended = new AbortController();
  const leads = (): boolean => isMigrating(cluster.state) && isLeading(context);
  const unsubscribe = cluster.subscribe(() => {
    if (!leads()) ended.abort(new SupersededError('this member is no longer the lead'));
    bell.ring();
  });
  try {
    while (!signal.aborted) {
      if (leads()) {
        ended = new AbortController();
        await new Lead(context, member).run(anySignal(signal, ended.signal));
      }
      await watch.check(signal);
      const isBusy = isMigrating(cluster.state) || migration.settings !== null;
      await bell.wait(isBusy ? POLL_MS.following : POLL_MS.idle, signal);
    }
  } finally {
    unsubscribe();
    watch.stop();
  }
}

class Lead {
  readonly #context: MigrationContext;
  readonly #member: Pick<Member, 'inTurn'>;
  readonly #epoch: number;
  readonly #lag = new SourceLag();
  readonly #review: SourceReview;
  readonly #schemas: SchemaGuard;
  readonly #verification: Verification;
  #reader: SourceReader | null = null;
  #statements = { marks: [] as readonly string[], untilMs: 0 };
  /** A table has moved into or out of the selection, and the verification is not yet dropped. */
  #isCrossed = false;
  /** What the channel was created for, and what its receiver was last started with. */
  #channel: unknown = null;
  #receiver: ServerLogin | null = null;

  constructor(context: MigrationContext, member: Pick<Member, 'inTurn'>) {
    this.#context = context;
    this.#member = member;
    this.#review = new SourceReview(context);
    this.#epoch = context.cluster.state.epoch;
    this.#schemas = new SchemaGuard(context, (work) => this.#inTurn(work));
    this.#verification = new Verification(context, this.#epoch);
  }

  async run(outer: AbortSignal): Promise<void> {
    const { log, migration } = this.#context;
    const over = new AbortController();
    const signal = anySignal(outer, over.signal);
    while (!signal.aborted && this.#leads()) {
      const { settings } = migration;
      const problem = settings && (await this.#round(settings, signal).catch(failed));
      if (problem && problem.reason !== migration.problem?.reason && !signal.aborted)
        log.warn(problem, 'the migration is blocked');
      migration.recordProblem(problem);
      const isUrgent = settings?.cutOver === true && problem === null;
      await migration.changed.wait(isUrgent ? POLL_MS.cuttingOver : POLL_MS.following, signal);
    }
    over.abort();
    this.#reader?.close();
    await this.#verification.stop();
    migration.reset();
  }

  #leads(): boolean {
    return isLeading(this.#context) && this.#context.cluster.state.epoch === this.#epoch;
  }

  /** A promise ends the channel, so nothing may touch it in a later epoch (I3). */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#member.inTurn(async () => {
      if (!this.#leads()) throw new SupersededError('this member is no longer the lead');
      return await work();
    });
  }

  async #round(settings: MigrationSettings, signal: AbortSignal): Promise<MigrationProblem | null> {
    const { server, clock, migration } = this.#context;
    const reportActivity = migration.activityReporter();
    this.#reader = readerOf(settings.source, this.#reader);
    const reader = this.#reader;
    const hasStatements = await this.#hasAppliedStatements(signal);
    await this.#hasCrossed(settings, signal);
    const { executed, retrieved, serverUuid } = await server.sql.content();
    await recordOwnNoOps(this.#context, { executed, serverUuid });
    const atMs = clock.monotonicMs();
    const source = await reader.facts(signal).catch((error: unknown) => {
      const message = `Cannot read the source at ${addressOf(settings.source)}: ${messageOf(error)}`;
      return { reason: 'SourceUnreachable', message };
    });
    const seen = await server.sql.observe();
    const sample = 'reason' in source ? null : { executed: source.executed, atMs };
    const lag = sample && this.#lag.measure(sample, seen.executed, clock.monotonicMs());
    reportActivity({ lagSeconds: lag?.seconds, lagTransactions: lag?.transactions });
    if ('reason' in source) return source;
    const held = subtractGtids(
      unionGtids(executed, retrieved),
      noOpsOf(this.#context.cluster.state),
    );
    const broken = problemOfHistory(source, held, unionGtids(seen.executed, seen.retrieved));
    if (broken?.reason === 'SourceDiverged' && seen.receiver !== 'OFF')
      await this.#inTurn(() => server.sql.stopReceiver(STOP_MS));
    if (broken?.reason === 'SourceDiverged' || source.filtersBinlog || source.logsStatements)
      await this.#verification.drop(signal);
    if (broken !== null) return broken;
    const guarded = await this.#schemas.check(settings.schemas, seen, signal);
    if (guarded !== null && guarded !== 'filtered') return guarded;
    await this.#replicate(settings, seen, signal);
    if (guarded === 'filtered') return null;
    const isFinal = settings.cutOver && source.readOnly;
    return (
      problemOfChannel(seen) ??
      problemOfFormat(source, hasStatements) ??
      (await this.#review.check({ settings, reader, isFinal }, signal)) ??
      (await this.#advance({ settings, reader, source }, signal))
    );
  }

  /** Whether statement-based events were applied recently. Each drops the verification (M4). */
  async #hasAppliedStatements(signal: AbortSignal): Promise<boolean> {
    const { server, clock } = this.#context;
    const marks = await readAppliedStatements(server.sql, signal);
    if (marks.some((mark) => !this.#statements.marks.includes(mark))) {
      await this.#verification.drop(signal);
      this.#statements = { marks, untilMs: clock.monotonicMs() + WITHOUT_STATEMENTS_MS };
    }
    return clock.monotonicMs() < this.#statements.untilMs;
  }

  /** A rename into or out of the selection is not applied, so all rows are compared again (M4). */
  async #hasCrossed({ schemas }: MigrationSettings, signal: AbortSignal): Promise<boolean> {
    this.#isCrossed ||= await this.#schemas.hasCrossed(schemas, signal);
    if (!this.#isCrossed) return false;
    await this.#verification.drop(signal);
    this.#isCrossed = false;
    return true;
  }

  async #replicate(
    settings: MigrationSettings,
    seen: { readonly receiver: string; readonly applierRunning: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { source } = settings;
    const channel = [source.host, source.port, source.tls];
    const isNew = !isDeepStrictEqual(channel, this.#channel);
    const receives = seen.receiver !== 'OFF' && isDeepStrictEqual(source, this.#receiver);
    if (!isNew && receives && seen.applierRunning) return;
    await this.#inTurn(async () => {
      if (isNew) {
        this.#channel = null;
        await pointAtSource(context, settings, signal);
        this.#channel = channel;
      }
      if (isNew || !receives) await receiveFromSource(context, source, signal);
      this.#receiver = source;
      await context.server.sql.startApplier();
    });
  }

  async #advance(
    now: { settings: MigrationSettings; reader: SourceReader; source: SourceFacts },
    signal: AbortSignal,
  ): Promise<MigrationProblem | null> {
    const { settings, reader, source } = now;
    const reportActivity = this.#context.migration.activityReporter();
    const verdict = await this.#verification.advance(settings, source, signal);
    if (verdict !== 'equal') {
      reportActivity({
        waitingFor: settings.cutOver ? 'the rows are not verified yet' : undefined,
      });
      return verdict === 'pending' ? null : verdict;
    }
    const inTurn = <T>(work: () => Promise<T>): Promise<T> => this.#inTurn(work);
    const isOutdated = async (): Promise<boolean> =>
      (await this.#hasAppliedStatements(signal)) || (await this.#hasCrossed(settings, signal));
    const epoch = this.#epoch;
    const request = { epoch, settings, reader, before: source, inTurn, isOutdated };
    const waitingFor = settings.cutOver ? await cutOver(this.#context, request, signal) : null;
    reportActivity({ waitingFor: waitingFor ?? undefined });
    return null;
  }
}

function failed(error: unknown): MigrationProblem {
  const message = `Cannot replicate from the source: ${messageOf(error)}`;
  return { reason: 'ReceiveFailed', message };
}
