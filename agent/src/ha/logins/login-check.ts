/**
 * Checks that replicas and clients can log in to this member's mysqld. The agent's own sessions
 * prove nothing: they use the admin port, which has its own TLS settings, and a privileged account.
 * An attempt that a busy, full or fenced server turns away leaves the last result as it is.
 */
import { type LoginReport, loginRefusalOf } from '@radondb/api/agent-protocol';
import { redactMessage } from '@radondb/api/logs';
import type { Clock, Logger } from '@radondb/runtime';
import { Turn, tickOrThrow, timeoutSignal } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import { outgoingAddress } from '../../config/local-address.ts';
import { probeAccount } from '../mysqld/accounts/probe-account.ts';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';
import type { MysqldServer, MysqldSql } from '../ports.ts';
import { type Login, type LoginOutcome, tryLogin } from './try-login.ts';

export interface LoginCheckParts {
  readonly config: Pick<AgentConfig, 'listen' | 'tls'>;
  readonly credentials: AgentCredentials;
  readonly server: Pick<MysqldServer, 'state' | 'generation' | 'sql'>;
  readonly clock: Clock;
  readonly log: Logger;
}

const WATCH_MS = 250;
const QUERY_MS = 3_000;
const INTERVAL_MS = 30_000;
/** After a refusal, or while a result is missing. It doubles, because mysqld logs each failure. */
const RETRY_MS = { first: 1_000, most: 60_000 } as const;
/** Where init_connect fails for the probe account only, each check leaves lines in the logs. */
const RARELY_MS = 600_000;
const UNCHECKED: LoginReport = { replicas: 'unchecked', clients: 'unchecked' };

const SETTINGS = `SELECT @@GLOBAL.offline_mode AS offline,
  @@GLOBAL.replica_compressed_protocol AND NOT FIND_IN_SET('zlib', @@GLOBAL.protocol_compression_algorithms) AS lacks_zlib`;
const LACKS_ZLIB =
  'replica_compressed_protocol is ON, and protocol_compression_algorithms does not include zlib';
/** Errors of init_connect: a missing privilege, role or default schema, or a SIGNAL. */
const OF_ONE_ACCOUNT = [1044, 1046, 1142, 1143, 1370, 1227, 1644, 3530];
/** Those of them that other accounts may not get, although the application account does. */
const OF_SOME_ACCOUNTS = [1046, 1644, 3530];
const READ_ONLY = [1290, 1836];
/** Lock waits, time and memory limits, and KILL. Zero: the error is not in the log. */
const TRANSIENT_ERRORS = [0, 1053, 1205, 1213, 1317, 3024, 4081];

export class LoginCheck {
  readonly #parts: LoginCheckParts;
  #generation = 0;
  #report = UNCHECKED;
  readonly #turn = new Turn();
  #isCostly = false;

  constructor(parts: LoginCheckParts) {
    this.#parts = parts;
  }

  /** It applies to the mysqld that runs now. */
  get report(): LoginReport {
    const { state, generation } = this.#parts.server;
    return state === 'up' && generation === this.#generation ? this.#report : UNCHECKED;
  }

  /** @param circumstances a change of its result starts a check at once */
  async run(circumstances: () => string, signal: AbortSignal): Promise<void> {
    const { server, clock } = this.#parts;
    let last = { key: '', dueAtMs: 0, retries: 0 };
    while (!signal.aborted) {
      const key = `${server.generation} ${circumstances()}`;
      if (server.state === 'up' && (key !== last.key || clock.monotonicMs() >= last.dueAtMs)) {
        const { replicas, clients } = await this.check();
        const isSettled = replicas === 'accepted' && !['unchecked', 'refused'].includes(clients);
        const retries = key === last.key && !isSettled ? last.retries : 0;
        const retryMs = Math.min(RETRY_MS.most, RETRY_MS.first * 2 ** retries);
        const pauseMs = isSettled ? (this.#isCostly ? RARELY_MS : INTERVAL_MS) : retryMs;
        last = {
          key,
          dueAtMs: clock.monotonicMs() + pauseMs,
          retries: isSettled ? 0 : retries + 1,
        };
      }
      await tickOrThrow(WATCH_MS, signal);
    }
  }

  /** Logs in now, after any check that is in progress. Never rejects. */
  check(): Promise<LoginReport> {
    return this.#turn.take(() => this.#check());
  }

  /** Logs in to any member with the replication account that all members have. */
  async asReplica(address: Pick<Login, 'host' | 'port'>): Promise<LoginOutcome> {
    return await this.#login(this.#parts.credentials.replication, address);
  }

  async #check(): Promise<LoginReport> {
    const { server, log } = this.#parts;
    const { generation } = server;
    const before = this.report;
    // mysqld does not answer the agent either, which the liveness check reports.
    const report = await this.#judge(before).catch(() => before);
    const [was, is] = [before, report].map((logins) => loginRefusalOf({ logins }));
    if (is !== null && is !== was) log.warn({}, `mysqld ${is}`);
    if (is === null && was !== null) log.info({}, 'mysqld accepts logins again');
    if (report.clients === 'needs-writes' && before.clients !== 'needs-writes')
      log.warn({ cause: report.cause }, 'init_connect writes, so this replica cannot serve reads');
    [this.#generation, this.#report] = [generation, report];
    return this.report;
  }

  async #judge(before: LoginReport): Promise<LoginReport> {
    const { config } = this.#parts;
    const [settings] = await this.#rows(SETTINGS);
    const refused = (cause: string): LoginReport => ({ ...before, replicas: 'refused', cause });
    if (Number(settings?.['lacks_zlib']) === 1) return refused(LACKS_ZLIB);
    let report = before;
    // This login is audited, so it is not repeated: the client's login tests the same handshake.
    if (before.replicas !== 'accepted') {
      const outcome = await this.asReplica(config.listen.mysql);
      if (outcome.kind === 'refused') return refused(outcome.cause);
      if (outcome.kind !== 'accepted' && !isAccountError(outcome)) return before;
      report = { replicas: 'accepted', clients: 'unchecked' };
    }
    return Number(settings?.['offline']) === 1 ? report : await this.#judgeClients(report);
  }

  async #judgeClients(before: LoginReport): Promise<LoginReport> {
    const { credentials } = this.#parts;
    const accepted: LoginReport = { replicas: 'accepted', clients: 'accepted' };
    const undecided = before.clients === 'unchecked' ? accepted : before;
    const outcome = await this.#login(probeAccount(credentials.agent.password));
    this.#isCostly = outcome.kind === 'init-connect' || isAccountError(outcome);
    if (outcome.kind === 'accepted') return accepted;
    if (outcome.kind === 'unanswered') return before;
    if (outcome.kind === 'busy') return undecided;
    if (outcome.kind === 'refused') {
      const isForAll = (await this.asReplica(this.#parts.config.listen.mysql)).kind === 'refused';
      const replicas = isForAll ? 'refused' : 'accepted';
      return { replicas, clients: 'refused', cause: outcome.cause };
    }
    let failure = await this.#initConnectFailure(outcome.connectionId);
    if (OF_ONE_ACCOUNT.includes(failure.errno)) {
      const { user, password, database } = credentials.application;
      const real = await this.#login({ user, password, ...(database !== null && { database }) });
      if (real.kind === 'accepted' || isAccountError(real)) return accepted;
      if (real.kind !== 'init-connect') return undecided;
      failure = await this.#initConnectFailure(real.connectionId);
    }
    if (OF_SOME_ACCOUNTS.includes(failure.errno)) return accepted;
    if (TRANSIENT_ERRORS.includes(failure.errno)) return undecided;
    const clients = READ_ONLY.includes(failure.errno) ? 'needs-writes' : 'refused';
    const cause = `init_connect fails with error ${failure.errno}: ${failure.message}`;
    return { replicas: 'accepted', clients, cause };
  }

  async #initConnectFailure(connectionId: number): Promise<{ errno: number; message: string }> {
    const [row] = await this.#rows(
      `SELECT DATA FROM performance_schema.error_log WHERE THREAD_ID = ${connectionId}
        AND ERROR_CODE = 'MY-013130' ORDER BY LOGGED DESC LIMIT 1`,
    );
    const [, errno = 0, message = ''] =
      /diagnostics area: MY-(\d+) - (.*)\)$/su.exec(String(row?.['DATA'])) ?? [];
    return { errno: Number(errno), message: redactMessage(message) };
  }

  async #rows(sql: string): ReturnType<MysqldSql['rows']> {
    const signal = timeoutSignal(QUERY_MS);
    return await this.#parts.server.sql.rows('check logins', sql, { signal });
  }

  async #login(
    account: Pick<Login, 'user' | 'password' | 'database'>,
    address: Pick<Login, 'host' | 'port'> = this.#parts.config.listen.mysql,
  ): Promise<LoginOutcome> {
    const { listen, tls } = this.#parts.config;
    const { caFile } = mysqlTlsPaths(tls);
    return await tryLogin({ ...address, ...outgoingAddress(listen.mysql), ...account, caFile });
  }
}

/** The handshake has worked, and the account has another password, is locked or is gone. */
function isAccountError(outcome: LoginOutcome): boolean {
  return outcome.kind === 'busy' && outcome.isOfAccount;
}
