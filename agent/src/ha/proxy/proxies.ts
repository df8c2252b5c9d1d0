/** A member's proxies. They run in a thread, so that client traffic cannot delay raft or the lease. */
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { NEUTRAL_ADDRESS } from '@radondb/api';
import type { Disconnections, HostRestrictions, RouteSource } from '@radondb/proxy';
import type { EventLog } from '@radondb/runtime';
import { anySignal, tick } from '@radondb/runtime';
import type { AgentCredentials } from '../../config/agent-config.ts';
import type { Peers } from '../ports.ts';
import type {
  FromThread,
  Lookup,
  MemberProxyCounters,
  Order,
  ThreadConfig,
  ToThread,
} from './messages.ts';

const IS_SOURCE = import.meta.url.endsWith('.ts');
/** In a bundle, this module is part of agent.mjs, and member-proxy.mjs lies beside it. */
const THREAD = new URL(IS_SOURCE ? 'thread.ts' : 'member-proxy.mjs', import.meta.url);
/** A client that is closed before the Services know of the shutdown could be sent here again. */
const KNOWN_AFTER_MS = 1_500;
const PASSWORD_EVERY_MS = 1_000;

export interface ProxiesParts {
  readonly config: ThreadConfig;
  readonly credentials: Pick<AgentCredentials, 'application'>;
  readonly log: EventLog;
  readonly disconnections: Disconnections;
  readonly routes: RouteSource;
  readonly hosts: HostRestrictions;
  readonly peers: Pick<Peers, 'locateSession' | 'inspectSessions'>;
}

export class Proxies {
  readonly #parts: ProxiesParts;
  readonly #thread: Worker;
  readonly #waiting = new Map<number, (counters: MemberProxyCounters | null) => void>();
  /** Aborts when the thread has ended. */
  readonly #ended = new AbortController();
  #lastId = 0;

  constructor(parts: ProxiesParts) {
    const { config, log, disconnections, routes, hosts } = parts;
    this.#parts = parts;
    const workerData = { member: config.member, listen: config.listen, tls: config.tls };
    const execArgv = IS_SOURCE ? ['--conditions=@radondb/source'] : [];
    this.#thread = new Worker(THREAD, { workerData, execArgv })
      .on('message', (message: FromThread) => {
        if ('id' in message) this.#waiting.get(message.id)?.(message.counters);
        else if ('lookup' in message) void this.#lookUp(message.lookupId, message.lookup);
        else if ('level' in message) log[message.level](message.fields, message.text);
        else disconnections.record('proxy', message.reason, message.sessions);
      })
      .on('error', (error) => this.#ended.abort(error))
      .on('exit', () => {
        this.#ended.abort(new Error('the thread of the proxies has stopped'));
        for (const answer of this.#waiting.values()) answer(null);
      });
    const sendHosts = (): void =>
      this.#send({ hosts: { patterns: hosts.all, neutral: hosts.admitting(NEUTRAL_ADDRESS) } });
    sendHosts();
    hosts.subscribe(sendHosts);
    this.#send({ route: routes.current() });
    routes.subscribe((route) => this.#send({ route }));
  }

  /** Closes the proxies when the signal aborts. @throws the error of the thread, such as EADDRINUSE */
  async run(signal: AbortSignal): Promise<void> {
    const { credentials, disconnections } = this.#parts;
    const either = anySignal(signal, this.#ended.signal);
    let sent: unknown = null;
    while (!either.aborted) {
      const { application } = credentials;
      if (application !== sent) this.#send({ application });
      sent = application;
      await tick(PASSWORD_EVERY_MS, either);
    }
    this.#ended.signal.throwIfAborted();
    await this.#order('close');
    disconnections.flush();
    await this.#thread.terminate();
  }

  /** Null if the thread has ended. */
  counters(): Promise<MemberProxyCounters | null> {
    return this.#order('count');
  }

  /** Closes each session between two transactions, because its primary may be another member. */
  async drain(): Promise<void> {
    await delay(KNOWN_AFTER_MS);
    await this.#order('drain');
  }

  async #order(order: Order): Promise<MemberProxyCounters | null> {
    if (this.#ended.signal.aborted) return null;
    const id = ++this.#lastId;
    this.#send({ order, id });
    const answer = new Promise<MemberProxyCounters | null>((done) => this.#waiting.set(id, done));
    return await answer.finally(() => this.#waiting.delete(id));
  }

  async #lookUp(lookupId: number, lookup: Lookup): Promise<void> {
    const { peers } = this.#parts;
    const ask = async (): Promise<unknown> =>
      'locate' in lookup
        ? await peers.locateSession(lookup.member, { id: lookup.locate })
        : await peers.inspectSessions(lookup.member, { ids: lookup.inspect });
    this.#send({ lookupId, found: await ask().catch(() => null) });
  }

  #send(message: ToThread): void {
    this.#thread.postMessage(message);
  }
}
