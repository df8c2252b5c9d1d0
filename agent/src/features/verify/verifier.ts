/** Runs the row comparisons of a primary, or of the lead of a standby, and keeps their results. */
import { readFile } from 'node:fs/promises';
import {
  type MemberResult,
  siteLabel,
  VERIFY_LEASE_MS,
  type VerifyReport,
  type VerifyRequest,
  type VerifyRun,
} from '@radondb/api/agent-protocol';
import { DEFAULT_VERIFY_LOAD_PERCENT } from '@radondb/api/v1';
import { NotPrimaryError } from '@radondb/mysql/accounts';
import type { ServerLogin } from '@radondb/mysql/client';
import { type Named, printable } from '@radondb/mysql/sql';
import { type Clock, type Logger, pause, Seal } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import type { AddressBook } from '../../ha/cluster/address-book.ts';
import { currentPrimaryTerm, readersOf } from '../../ha/core/cluster-log.ts';
import { upstreamOf } from '../../ha/core/site.ts';
import type { MemberView } from '../../ha/member-view.ts';
import { verifyAccount } from '../../ha/mysqld/accounts/verify-account.ts';
import { mysqlTlsPaths } from '../../ha/mysqld/tls-paths.ts';
import type { Link } from '../../ha/sites/link.ts';
import { startWorker } from '../../workers/start-worker.ts';
import { Numbering } from './numbering.ts';
import type { VerifyInput, VerifyProgress } from './verify.worker.ts';

export interface VerifierParts {
  readonly config: Pick<AgentConfig, 'election' | 'member' | 'peers' | 'tls'>;
  readonly credentials: AgentCredentials;
  readonly view: Pick<MemberView, 'cluster'>;
  readonly link: Pick<Link, 'withReader'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly book?: Pick<AddressBook, 'of'>;
}

interface Job extends VerifyRequest {
  readonly only?: readonly Named[];
  readonly stop: AbortController;
  requestedAtMs: number;
  progress: Omit<VerifyProgress, 'checkpoint'> & { readonly checkpoint?: string };
}

const WATCH_MS = 250;
/** Each new checkpoint is a write of the cluster's status. */
const CHECKPOINT_MS = 15_000;
const EPOCH_ENDS_MS = 5_000;
const RUNS_KEPT = 3;
const MAX_GAINED_KEYS = 100;
const MAX_DROPPED = 200;

const nameOf = ({ schema, name }: Named): string => printable(`${schema}.${name}`);

export class Verifier {
  readonly #parts: VerifierParts;
  #full: Job | null = null;
  #finished: readonly VerifyRun[] = [];
  /** These have their own worker, so that they do not wait for a comparison of all tables. */
  #gainedKeys: Named[] = [];
  /** When each table was found to be gone; unix milliseconds, oldest first. */
  readonly #dropped = new Map<string, number>();
  #isComparingKeys = false;
  #numbering = new Numbering(0);

  constructor(parts: VerifierParts) {
    this.#parts = parts;
  }

  /** Starts a comparison in place of any other, or renews its lease. @throws NotPrimaryError */
  request(request: VerifyRequest): void {
    if (this.#epoch() === null) throw new NotPrimaryError(null);
    if (this.#finished.some(({ id }) => id === request.id)) return;
    if (this.#full?.id === request.id) {
      this.#full.requestedAtMs = this.#parts.clock.monotonicMs();
      return;
    }
    this.#full?.stop.abort();
    const job = this.#job(request);
    this.#full = job;
    void this.#run(job).then(() => {
      if (this.#full === job) this.#full = null;
    });
  }

  /** Compares tables whose rows each member may have numbered differently. */
  compareGainedKeys(tables: readonly Named[]): void {
    const waiting = new Set(this.#gainedKeys.map(nameOf));
    this.#gainedKeys.push(...tables.filter((it) => !waiting.has(nameOf(it))));
    if (this.#isComparingKeys || this.#gainedKeys.length === 0) return;
    this.#isComparingKeys = true;
    const id = `keys-${this.#parts.clock.unixMs()}`;
    const job = this.#job({ id, loadPercent: DEFAULT_VERIFY_LOAD_PERCENT });
    void this.#run({ ...job, only: this.#gainedKeys.splice(0, MAX_GAINED_KEYS) }).then(() => {
      this.#isComparingKeys = false;
      this.compareGainedKeys([]);
    });
  }

  /** @param epoch in which this member, as the primary, gave them an AUTO_INCREMENT column */
  noteNumbered(tables: readonly Named[], epoch: number): void {
    if (this.#numbering.epoch !== epoch) this.#numbering = new Numbering(epoch);
    this.#numbering.add(tables.map(nameOf), this.#parts.config.election?.differing ?? []);
  }

  /** The controller removes a dropped table from the cluster's status. */
  noteTables({ created, dropped }: Record<'created' | 'dropped', readonly Named[]>): void {
    if (this.#dropped.size > 0) for (const table of created) this.#dropped.delete(nameOf(table));
    for (const table of dropped) this.#dropped.set(nameOf(table), this.#parts.clock.unixMs());
    this.#gainedKeys = this.#gainedKeys.filter((it) => !this.#dropped.has(nameOf(it)));
    for (const name of [...this.#dropped.keys()].slice(0, -MAX_DROPPED)) this.#dropped.delete(name);
  }

  report(): VerifyReport {
    const dropped = [...this.#dropped].map(([name, atMs]) => ({ name, atMs }));
    // Only the source learns that a table has been created again.
    const isCurrent = dropped.length > 0 && this.#epoch() !== null;
    const numbering = this.#numbering.epoch === this.#epoch() && this.#numbering.found;
    const past = {
      finished: [...this.#finished],
      ...(isCurrent && { dropped }),
      ...(numbering && { numbering }),
    };
    if (this.#full === null) return past;
    const { id, progress, requestedAtMs } = this.#full;
    const requestedAgoMs = this.#parts.clock.monotonicMs() - requestedAtMs;
    return { running: { id, ...progress, requestedAgoMs }, ...past };
  }

  #job(request: VerifyRequest): Job {
    const progress = { member: '', percent: 0, secondsLeft: null };
    const requestedAtMs = this.#parts.clock.monotonicMs();
    return { ...request, stop: new AbortController(), requestedAtMs, progress };
  }

  /** The epoch in which the other members replicate from this one, or null. */
  #epoch(): number | null {
    const state = this.#parts.view.cluster();
    const isSource = currentPrimaryTerm(state)?.primary === this.#parts.config.member;
    return isSource && state.phase === 'open' ? state.epoch : null;
  }

  /** Never rejects. A comparison that is stopped leaves no result. */
  async #run(job: Job): Promise<void> {
    const { clock, log } = this.#parts;
    const epoch = this.#epoch();
    const site = job.site === true ? this.#parts.view.cluster().site : undefined;
    const members = site === undefined ? this.#members() : [siteLabel(site.self)];
    if (epoch === null || (members.length === 0 && job.only !== undefined)) return;
    const watch = setInterval(() => {
      const isAbandoned = !job.only && clock.monotonicMs() - job.requestedAtMs > VERIFY_LEASE_MS;
      if (isAbandoned || this.#epoch() !== epoch) job.stop.abort();
    }, WATCH_MS).unref();
    const results = await this.#compare(job, members).catch((error: Error) =>
      members.map((member) => ({ member, error: error.message })),
    );
    // A change of primary ends the sessions before it ends the epoch, and is no fault of a member.
    if (results.some(({ error }) => error !== undefined))
      await pause(EPOCH_ENDS_MS, job.stop.signal);
    clearInterval(watch);
    if (job.stop.signal.aborted || this.#epoch() !== epoch) return;
    const only = job.only?.map(nameOf);
    const run = {
      id: job.id,
      finishedAtMs: clock.unixMs(),
      ...(only && { only }),
      ...(site && { activeSite: siteLabel(site.peer) }),
      members: results,
    };
    const ofSameKind = this.#finished.filter((it) => Boolean(it.only) === Boolean(only));
    const outdated = ofSameKind.length < RUNS_KEPT ? undefined : ofSameKind[0];
    this.#finished = [...this.#finished.filter((it) => it !== outdated), run];
    this.#numbering.noteRun(run);
    log.info(run, 'compared the rows of the members');
  }

  /** A delayed reader never has the current rows. */
  #members(): string[] {
    const state = this.#parts.view.cluster();
    const readers = readersOf(state).filter(({ delaySeconds }) => delaySeconds === 0);
    return [...state.config.voters, ...readers.map(({ name }) => name)].filter(
      (name) => name !== this.#parts.config.member,
    );
  }

  async #compare(job: Job, members: readonly string[]): Promise<MemberResult[]> {
    const { config, credentials, view, book, link } = this.#parts;
    const ca = await readFile(mysqlTlsPaths(config.tls).caFile, 'utf8');
    const loginOf = (member: string): ServerLogin => {
      const peer = config.peers.find(({ name }) => name === member);
      if (peer === undefined) throw new Error(`The address of ${member} is unknown`);
      const address = { host: book?.of(peer.host) ?? peer.host, port: peer.mysqlPort };
      const account = verifyAccount(credentials.agent.password);
      return { ...address, ...account, tls: { mode: 'VerifyCA', ca } };
    };
    const own = loginOf(config.member);
    if (job.site === true) {
      const writer = upstreamOf(view.cluster());
      if (writer === null) throw new Error('This site does not replicate from an active site');
      const targets = members.map((member) => ({ member, login: own }));
      return await link.withReader(writer, (login) =>
        this.#work(job, { source: { member: '', login }, targets }),
      );
    }
    const targets = members.map((member) => ({ member, login: loginOf(member) }));
    return await this.#work(job, { source: { member: config.member, login: own }, targets });
  }

  async #work(job: Job, servers: Pick<VerifyInput, 'source' | 'targets'>): Promise<MemberResult[]> {
    const { credentials, view, clock } = this.#parts;
    // A checkpoint has values of a primary key. A restore changes the cluster ID, which voids it.
    const owner = `${view.cluster().clusterId}/${job.id}`;
    const seal = new Seal(credentials.agent.password, 'verify', owner);
    const checkpoint = JSON.parse(seal.open(job.checkpoint ?? '') ?? '{"origins":{}}');
    const input = { ...servers, load: job.loadPercent / 100, only: job.only, checkpoint };
    let dueMs = 0;
    const onMessage = ({ checkpoint: latest, ...progress }: VerifyProgress): void => {
      const isDue = latest.position !== undefined && !job.site && clock.monotonicMs() >= dueMs;
      if (isDue) dueMs = clock.monotonicMs() + CHECKPOINT_MS;
      const sealed = isDue && { checkpoint: seal.seal(JSON.stringify(latest)) };
      job.progress = { ...job.progress, ...progress, ...sealed };
    };
    const options = { signal: job.stop.signal, onMessage };
    return await startWorker<MemberResult[], VerifyProgress>('verify', input, options).done;
  }
}
