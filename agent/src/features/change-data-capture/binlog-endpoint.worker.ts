/** The binlog endpoint's listener and its consumers. See docs/design/change-data-capture.md. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { MAX_BINLOG_CONSUMERS } from '@radondb/api/agent-protocol';
import {
  ERRORS,
  initialErrorPacket,
  query,
  quit,
  Refusal,
  send,
  TEMPORARY_ERRORS,
} from '@radondb/proxy/protocol';
import { aborted, messageOf } from '@radondb/runtime';
import type { WorkerMain } from '@radondb/runtime/worker';
import { AgentView } from './agent-view.ts';
import type { DumpRequest } from './commands.ts';
import { Delivery } from './delivery.ts';
import { type Connection, dial, isEntitled, type Login, relayLogin } from './login.ts';
import type { EndpointInput, EntitledAccount, ToEndpoint } from './messages.ts';
import { relayCommands } from './relay.ts';
import { checkHistory, type Endpoint, runStream } from './stream.ts';
import { checkRequest, readSettings, SELECT_SETTINGS } from './supply.ts';

const MAX_SESSIONS = 64;
const LOGIN_MS = 10_000;
const PROGRESS_MS = 1_000;
/** How long a consumer has to read the last packet. */
const LINGER_MS = 2_000;
const LISTENER = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 20_000 };

export const main: WorkerMain<EndpointInput> = async (input, { signal, send: tell, onMessage }) => {
  const agent = new AgentView(tell);
  const sessions = new Set<ConsumerSession>();
  onMessage((message: ToEndpoint) => {
    agent.hear(message);
    if (message.kind === 'situation') for (const session of sessions) session.checkEntitlement();
  });
  const server = createServer(LISTENER, (client) => {
    client.on('error', () => client.destroy());
    if (sessions.size >= MAX_SESSIONS) {
      const message = `The binlog endpoint already has ${MAX_SESSIONS} connections`;
      client.write(initialErrorPacket(ERRORS.tooManyConnections.errno, message));
      return client.destroySoon();
    }
    const session = new ConsumerSession(client, { input, agent }, sessions);
    sessions.add(session);
    client.once('close', () => sessions.delete(session));
    void session.run();
  });
  await once(server.listen(input.listen), 'listening');
  agent.send({ kind: 'listening' });
  await aborted(signal);
  for (const session of sessions)
    session.end(new Refusal(ERRORS.tryAgain, 'This member no longer serves the binlog endpoint'));
  await new Promise((resolve) => server.close(resolve));
};

class ConsumerSession {
  readonly #connection: Connection;
  readonly #endpoint: Endpoint;
  readonly #all: ReadonlySet<ConsumerSession>;
  readonly #ended = new AbortController();
  #account: EntitledAccount | null = null;
  /** Set from the request for the binlog on. */
  #serverId: number | undefined;
  /** The consumer has requested a continuous stream. */
  #follows = false;
  /** See `Stream.place`. Null unless the session is streaming. */
  #place: number | null = null;

  constructor(client: Socket, parts: Omit<Endpoint, 'signal'>, all: ReadonlySet<ConsumerSession>) {
    this.#endpoint = { ...parts, signal: this.#ended.signal };
    this.#connection = dial(client, this.#endpoint);
    this.#all = all;
    client.once('close', () => this.end(this.#connection.client.errored ?? new Error('closed')));
  }

  /** Ends every wait of the session, also one for a consumer that does not read. */
  end(reason: Error): void {
    if (this.#ended.signal.aborted) return;
    this.#place = null;
    this.#ended.abort(reason);
    setTimeout(() => this.#connection.client.destroy(), LINGER_MS).unref();
  }

  checkEntitlement(): void {
    if (this.#account !== null && !isEntitled(this.#endpoint, this.#account))
      this.end(new Refusal(ERRORS.accessDenied, 'The account no longer has spec.binlogAccess'));
  }

  /** Never rejects. */
  async run(): Promise<void> {
    const connection = this.#connection;
    const { agent } = this.#endpoint;
    const timer = setTimeout(() => this.end(new Error('the login timed out')), LOGIN_MS);
    try {
      const login = await relayLogin(connection, this.#endpoint).finally(() => clearTimeout(timer));
      this.#account = login.account;
      const request = await relayCommands(connection, login, this.#endpoint);
      if (request === null) quit(connection.server);
      else await this.#serve(request, login);
    } catch (thrown) {
      const error = this.#causeOf(thrown);
      const { sequence, user, address } = connection;
      this.#refuse(refusalOf(error), sequence);
      const serverId = this.#serverId === undefined ? {} : { serverId: this.#serverId };
      if (error instanceof Refusal)
        agent.send({ kind: 'refused', user, address, ...serverId, error: error.message });
    }
    connection.client.resume().destroySoon();
    setTimeout(() => connection.client.destroy(), LINGER_MS).unref();
  }

  async #serve(request: DumpRequest, login: Login): Promise<void> {
    const { account, capabilities, isReplica } = login;
    const connection = this.#connection;
    const { client, server, address } = connection;
    const { input, agent, signal } = this.#endpoint;
    const { serverId } = request;
    this.#serverId = serverId;
    this.#follows = !request.stopsAtEnd;
    const [value = Buffer.alloc(0)] = await query(server, SELECT_SETTINGS, capabilities);
    quit(server);
    // Whatever else the consumer sends, such as an acknowledgement, is discarded.
    client.resume();
    const settings = { ...readSettings(value), ...(!isReplica && { uuid: null }) };
    checkRequest(serverId, settings, input.serverId);
    const delivery = new Delivery(client, request.has, agent, signal);
    const stream = { ...this.#endpoint, request, settings, delivery };
    await checkHistory(stream);
    const place = this.#takePlace();
    const report = (ending?: { readonly error: string | null }): void => {
      const { position, retainedAfter, commitMs } = delivery;
      const positions = { position: String(position), retainedAfter: String(retainedAfter) };
      const progress = { ...account, serverId, address, ...positions, commitMs };
      agent.send({ kind: 'progress', stream: { ...progress, ...(ending && { ending }) } });
    };
    // A stream that was replaced must not overwrite the reports of its successor.
    const isCurrent = (): boolean => delivery.hasFormat && !(signal.reason instanceof Replaced);
    const timer = setInterval(() => isCurrent() && report(), PROGRESS_MS);
    try {
      const eof = await runStream({ ...stream, place });
      send(client, eof, delivery.sequence ?? 0);
      report({ error: null });
    } catch (thrown) {
      connection.sequence = delivery.sequence;
      // A consumer that cannot be served at all must not become known and hold back the purge.
      if (!delivery.hasFormat) throw thrown;
      const error = this.#causeOf(thrown);
      const hasLeft = !client.writable && !(error instanceof Refusal);
      const refusal = refusalOf(error);
      if (isCurrent()) report({ error: hasLeft ? null : refusal.message });
      this.#refuse(refusal, delivery.sequence);
    } finally {
      clearInterval(timer);
      this.#place = null;
    }
  }

  /** Libraries such as go-mysql resume a stream that was closed, but give up at any error packet. */
  #refuse({ errno, payload }: Refusal, sequence: number | null): void {
    const { client } = this.#connection;
    if (this.#follows && TEMPORARY_ERRORS.includes(errno)) return;
    if (sequence !== null && client.writable) send(client, payload, sequence);
  }

  /** As in MySQL, a consumer that connects again replaces its earlier stream. */
  #takePlace(): number {
    this.#endpoint.signal.throwIfAborted();
    const others = [...this.#all].filter((it) => it.#place !== null);
    const earlier = others.find(
      (it) =>
        this.#serverId !== 0 &&
        it.#serverId === this.#serverId &&
        it.#account?.user === this.#account?.user,
    );
    if (earlier === undefined && others.length >= MAX_BINLOG_CONSUMERS)
      throw new Refusal(
        ERRORS.tooManyConnections,
        `The binlog endpoint already streams to ${MAX_BINLOG_CONSUMERS} consumers, which is the limit`,
      );
    const message = 'Another consumer has connected with the same account and server ID';
    earlier?.end(new Replaced(ERRORS.cannotReadBinlog, message));
    let place = 1;
    while (others.some((it) => it.#place === place)) place += 1;
    this.#place = place;
    return place;
  }

  #causeOf(thrown: unknown): unknown {
    const { signal } = this.#endpoint;
    return signal.aborted ? signal.reason : thrown;
  }
}

class Replaced extends Refusal {}

function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  return new Refusal(ERRORS.tryAgain, `Lost the connection to the primary: ${messageOf(error)}`);
}
