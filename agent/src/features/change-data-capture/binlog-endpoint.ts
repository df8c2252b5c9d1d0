/** Runs the binlog endpoint beside the primary. Nothing here is awaited by a commit or a failover. */
import { BINLOG_PORT, type BinlogEndpointReport } from '@radondb/api/agent-protocol';
import { timelineFolder } from '@radondb/api/backup';
import type { GtidSet } from '@radondb/api/gtid';
import { readBinlogAccounts } from '@radondb/mysql/accounts';
import { anySignal, messageOf, tickOrThrow } from '@radondb/runtime';
import { untilEnabled } from '../../config/until-enabled.ts';
import {
  type Consumers,
  disconnected,
  isSameConsumer,
  measured,
  retainedConsumers,
  type StreamProgress,
  type Watermark,
  withoutReplaced,
  withProgress,
  withRefusal,
} from '../../ha/core/binlog-consumers.ts';
import { currentPrimaryTerm } from '../../ha/core/cluster-log.ts';
import { readConsumers, writeConsumers } from '../../ha/disk/binlog-consumers-file.ts';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { type RunningWorker, startWorker } from '../../workers/start-worker.ts';
import { binlogAccount } from './binlog-account.ts';
import type { EndpointInput, FromEndpoint, OtherMember, ToEndpoint } from './messages.ts';

const INTERVAL_MS = 500;
const RESTART_MS = 5_000;
const QUERY_MS = 30_000;
const COPY_EVERY_MS = 5_000;
const FRESH_HEALTH_MS = 5_000;
/** A consumer that keeps up has reported everything that had committed this many rounds ago. */
const SETTLED_ROUNDS = 4;
/** At most so many different refusals are logged in a minute. */
const LOGGED_REFUSALS = 20;

const labelNames = ['user', 'server_id'];
const METRICS = {
  up: { name: 'radondb_binlog_endpoint_up', help: '1 while the binlog endpoint is listening.' },
  connected: {
    name: 'radondb_binlog_consumer_connected',
    help: '1 while the consumer streams the binlog.',
    labelNames,
  },
  lag: {
    name: 'radondb_binlog_consumer_lag_seconds',
    help: 'Time since the consumer was last sent every committed transaction.',
    labelNames,
  },
  behind: {
    name: 'radondb_binlog_consumer_transactions_behind',
    help: 'Committed transactions that the consumer has not been sent.',
    labelNames,
  },
} as const;

export const binlogEndpoint: BackgroundTask = {
  name: 'binlog-endpoint',
  runsOn: 'primary',
  metrics: Object.values(METRICS),
  async run(signal, context) {
    const { config, setReport, removeGauges } = context;
    // The first wait also leaves the processor to a failover that has just ended.
    for (;;) {
      await untilEnabled(config, () => config.binlogEndpoint === true, signal);
      await tickOrThrow(INTERVAL_MS, signal);
      if (config.binlogEndpoint !== true) continue;
      await new EndpointRun(context, await readConsumers(config.directory)).run(signal);
      await writeConsumers(config.directory, []);
      setReport({});
      removeGauges();
    }
  },
};

/** Any replica can become the primary, so each keeps the list, and the binlogs that it calls for. */
export const copyBinlogConsumers: BackgroundTask = {
  name: 'binlog-consumers',
  runsOn: 'replica',
  async run(signal, { config, view, peers }) {
    for (; ; await tickOrThrow(COPY_EVERY_MS, signal)) {
      const primary = currentPrimaryTerm(view.cluster())?.primary;
      if (config.binlogEndpoint !== true) await writeConsumers(config.directory, []);
      else if (primary !== undefined) {
        const options = { timeoutMs: COPY_EVERY_MS, signal };
        const report = await peers.status(primary, options).catch(() => null);
        if (report?.clusterId === config.clusterId && report.binlogEndpoint !== undefined)
          await writeConsumers(config.directory, report.binlogEndpoint.consumers).catch(() => {});
      }
    }
  },
};

class EndpointRun {
  readonly #context: TaskContext;
  readonly #role: string;
  readonly #watermarks: Watermark[] = [];
  readonly #logged = { messages: new Set<string>(), minute: 0 };
  #consumers: Consumers;
  #state: Omit<BinlogEndpointReport, 'consumers'> = { listening: false };
  #worker: RunningWorker<void> | null = null;
  #ended: Promise<void> = Promise.resolve();
  #startAtMs = 0;
  #writeAtMs = 0;

  constructor(context: TaskContext, stored: Consumers) {
    this.#context = context;
    this.#role = JSON.stringify(context.view.role());
    this.#consumers = disconnected(stored);
  }

  /** Returns when the endpoint is switched off. */
  async run(role: AbortSignal): Promise<void> {
    const { config, clock } = this.#context;
    const over = new AbortController();
    const signal = anySignal(role, over.signal);
    try {
      this.#publish();
      while (config.binlogEndpoint === true) {
        if (this.#worker === null && clock.monotonicMs() >= this.#startAtMs) this.#start(signal);
        await this.#round(signal);
        await tickOrThrow(INTERVAL_MS, signal);
      }
    } finally {
      over.abort();
      await this.#ended;
    }
  }

  #start(signal: AbortSignal): void {
    const { clock, log } = this.#context;
    const onMessage = (message: FromEndpoint): void => this.#heard(message);
    this.#worker = startWorker('binlog-endpoint', inputOf(this.#context), { signal, onMessage });
    this.#ended = this.#worker.done.catch((thrown: unknown) => {
      if (signal.aborted) return;
      const error = messageOf(thrown).slice(0, 300);
      if (error !== this.#state.error) log.warn({ error }, 'the binlog endpoint has failed');
      this.#state = { listening: false, error };
      this.#consumers = disconnected(this.#consumers);
      this.#worker = null;
      this.#startAtMs = clock.monotonicMs() + RESTART_MS;
    });
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { config, clock, sql, view } = this.#context;
    const use = { what: 'list the accounts with binlog access', deadlineMs: QUERY_MS, signal };
    const accounts = await sql.use(use, readBinlogAccounts);
    const [tls] = await sql.use(use, (session) => session.rows('SELECT @@tls_version AS versions'));
    const atMs = clock.unixMs();
    const gtids = await this.#readWatermark();
    if (gtids !== null) this.#watermarks.push({ gtids, atMs });
    const settled = this.#watermarks.length > SETTLED_ROUNDS ? this.#watermarks.shift() : undefined;
    const current = withoutReplaced(this.#consumers, config.singleConsumerAccounts);
    const known = retainedConsumers(current, accounts, atMs);
    this.#consumers = settled === undefined ? known : measured(known, settled);
    this.#worker?.send({
      kind: 'situation',
      accounts,
      members: otherMembers(this.#context),
      purged: String(view.observation()?.purged ?? ''),
      tlsVersions: String(tls?.['versions']),
      consumers: this.#consumers,
    } satisfies ToEndpoint);
    this.#publish();
    if (clock.monotonicMs() < this.#writeAtMs) return;
    this.#writeAtMs = clock.monotonicMs() + COPY_EVERY_MS;
    // A full disk must not end the streams.
    await writeConsumers(config.directory, this.#consumers).catch(() => {});
  }

  /** A restarted mysqld must never vouch for what its predecessor has sent. */
  async #readWatermark(): Promise<GtidSet | null> {
    const { view } = this.#context;
    const gtids = await view.watermark().catch(() => null);
    return JSON.stringify(view.role()) === this.#role ? gtids : null;
  }

  #heard(message: FromEndpoint): void {
    const worker = this.#worker;
    if (message.kind === 'listening') this.#state = { listening: true };
    else if (message.kind === 'progress') this.#progressed(message.stream);
    else if (message.kind === 'refused') this.#refused(message);
    else
      void this.#readWatermark().then((gtids) =>
        worker?.send({ kind: 'watermark', gtids: gtids && String(gtids) } satisfies ToEndpoint),
      );
  }

  #progressed(stream: StreamProgress): void {
    const { clock } = this.#context;
    const { user, serverId, address, position, ending } = stream;
    const before = this.#consumers.find((it) => isSameConsumer(it, stream));
    this.#consumers = withProgress(this.#consumers, stream, clock.unixMs());
    if (before === undefined && serverId !== 0) this.#writeAtMs = 0;
    const fields = { user, serverId, address, position };
    if (ending?.error)
      this.#logOnce({ ...fields, error: ending.error }, 'a binlog stream was ended');
    // A consumer that polls begins a stream every few seconds.
    else if (ending === undefined && serverId !== 0 && before?.connected !== true)
      this.#logOnce(fields, 'a binlog stream has begun');
  }

  #refused({ kind: _kind, ...fields }: Extract<FromEndpoint, { kind: 'refused' }>): void {
    const { user, serverId, error } = fields;
    if (serverId !== undefined)
      this.#consumers = withRefusal(this.#consumers, { user, serverId }, error);
    this.#logOnce(fields, 'the binlog endpoint refused a client');
  }

  #logOnce(fields: { user: string; serverId?: number; error?: string }, message: string): void {
    const { clock, log } = this.#context;
    const { messages } = this.#logged;
    const minute = Math.floor(clock.monotonicMs() / 60_000);
    if (minute !== this.#logged.minute) messages.clear();
    this.#logged.minute = minute;
    const key = [message, fields.user, fields.serverId, fields.error].join(' ');
    const isStranger = fields.serverId === undefined;
    if (messages.has(key) || (isStranger && messages.size >= LOGGED_REFUSALS)) return;
    messages.add(key);
    log.info(fields, message);
  }

  #publish(): void {
    const { gauge, setReport } = this.#context;
    setReport({ binlogEndpoint: { ...this.#state, consumers: this.#consumers } });
    gauge(METRICS.up).set(Number(this.#state.listening));
    for (const metric of [METRICS.connected, METRICS.lag, METRICS.behind]) gauge(metric).reset();
    for (const { user, serverId, connected, lagMs, transactionsBehind } of this.#consumers) {
      const labels = { user, server_id: serverId };
      gauge(METRICS.connected).set(labels, Number(connected));
      gauge(METRICS.lag).set(labels, lagMs / 1_000);
      gauge(METRICS.behind).set(labels, transactionsBehind);
    }
  }
}

function inputOf({ config, credentials }: TaskContext): EndpointInput {
  const { backup, listen, clusterName, clusterId } = config;
  const isReadable = backup?.archive.enabled === true && backup.recipients.length === 0;
  return {
    listen: { host: listen.mysql.host, port: BINLOG_PORT },
    mysqld: listen.mysql,
    serverId: config.mysqld.serverId,
    tls: config.tls,
    account: binlogAccount(credentials.agent.password),
    archive: isReadable
      ? {
          store: backup.store,
          timeline: timelineFolder({ namespace: backup.namespace, name: clusterName, clusterId }),
          temporary: mysqldLayout(config.directory).temporary,
          reservedPercent: config.reservedPercent,
        }
      : null,
  };
}

function otherMembers({ config, view }: TaskContext): readonly OtherMember[] {
  return config.peers.flatMap(({ name, host, mysqlPort: port }) => {
    if (name === config.member) return [];
    const heard = view.health(name);
    if (heard === null) return [{ name, host, port, executed: '', purged: '', isFollowing: false }];
    const { executed, purged, mysqld, epoch } = heard.health;
    // A member whose data has not been accepted in this epoch also refuses logins with offline_mode.
    const isFollowing =
      heard.ageMs < FRESH_HEALTH_MS &&
      mysqld === 'up' &&
      executed !== '' &&
      epoch === view.role()?.epoch;
    return [{ name, host, port, executed, purged, isFollowing }];
  });
}
