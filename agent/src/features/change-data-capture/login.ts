/** Relays a consumer's login to mysqld, which checks the password. Only entitled accounts get that far. */
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { admits, plainAddress } from '@radondb/api';
import {
  acceptTls,
  alteredGreeting,
  CLIENT_PROTOCOL_41,
  CLIENT_SSL,
  ERROR,
  ERRORS,
  MORE_DATA,
  OK,
  type Packet,
  query,
  Refusal,
  readGreeting,
  readPacket,
  send,
  serverContext,
  startTls,
  UNREADABLE_CAPABILITIES,
} from '@radondb/proxy/protocol';
import { mysqlTlsPaths } from '../../ha/mysqld/tls-paths.ts';
import type { EntitledAccount } from './messages.ts';
import type { Endpoint } from './stream.ts';

/** A consumer's connection and its own session in mysqld. A login with TLS replaces the sockets. */
export interface Connection {
  client: Socket;
  server: Socket;
  /** The number of the packet that would answer the consumer now; null if it expects none. */
  sequence: number | null;
  /** The user name that the consumer sent. */
  user: string;
  readonly address: string;
}

export interface Login {
  readonly account: EntitledAccount;
  readonly capabilities: number;
  /** Whether the client is a MySQL server, which can have transactions of its own. */
  readonly isReplica: boolean;
  /** The rows of SHOW GRANTS. */
  readonly grants: readonly Buffer[];
}

const CLIENT_LOCAL_FILES = 0x80;
/** With any of these, the endpoint could not tell where a command begins or read an answer. */
const WITHHELD = UNREADABLE_CAPABILITIES | CLIENT_LOCAL_FILES;
/** Libraries imitate the other connection attributes of a replica, and its `@replica_uuid`. */
const REPLICA_ATTRIBUTE = '_client_replication_channel_name';
const USER_AT = 32;
const FAST_AUTHENTICATION = 3;
const LOOPBACK = /^127(?:\.\d+){3}$/;

/** Connects to the address that the consumer reached, because loopback admits the agent's accounts. */
export function dial(client: Socket, { input, signal }: Endpoint): Connection {
  const [address, host] = [plainAddress(client.remoteAddress), plainAddress(client.localAddress)];
  const from = LOOPBACK.test(address) && LOOPBACK.test(host) ? { localAddress: address } : {};
  const server = connect({ host, port: input.mysqld.port, ...from, noDelay: true, signal });
  server.on('error', () => server.destroy());
  return { client, server, sequence: null, user: '', address };
}

export function isEntitled(
  { agent }: Pick<Endpoint, 'agent'>,
  { user, host }: EntitledAccount,
): boolean {
  return agent.situation.accounts.some((it) => it.user === user && it.host === host);
}

/** @throws Refusal */
export async function relayLogin(connection: Connection, endpoint: Endpoint): Promise<Login> {
  const offered = await relayGreeting(connection);
  let login = await readLogin(connection);
  const capabilities = login.payload.readUInt32LE() & offered;
  if ((capabilities & CLIENT_SSL) !== 0) {
    await secure(connection, login, endpoint);
    login = await readLogin(connection);
  }
  // mysqld must see the same capabilities in both packets.
  login.payload.writeInt32LE(capabilities);
  const nameEnd = login.payload.indexOf(0, USER_AT);
  connection.user = login.payload.toString('utf8', USER_AT, Math.min(nameEnd, USER_AT + 128));
  await requireEntitlement(connection, endpoint);
  const accepted = await relayAuthentication(connection, login);
  const { server, user } = connection;
  const [current] = await query(
    server,
    'SELECT CAST(CURRENT_USER() AS BINARY) LIMIT 1',
    capabilities,
  );
  const name = String(current);
  const account = { user, host: name.slice(user.length + 1) };
  if (!name.startsWith(`${user}@`) || !isEntitled(endpoint, account)) throw denied(connection);
  const grants = await query(server, 'SHOW GRANTS', capabilities);
  send(connection.client, accepted.payload, accepted.sequence);
  connection.sequence = null;
  const isReplica = login.payload.includes(REPLICA_ATTRIBUTE, nameEnd);
  return { account, capabilities, isReplica, grants };
}

/** @returns the capabilities that the consumer was offered */
async function relayGreeting({ client, server }: Connection): Promise<number> {
  const { payload } = await readPacket(server);
  if (payload[0] === ERROR) {
    send(client, payload, 0);
    throw Refusal.from(payload);
  }
  const offer = alteredGreeting(payload, WITHHELD);
  send(client, offer, 0);
  return readGreeting(offer).capabilities;
}

async function readLogin(connection: Connection): Promise<Packet> {
  const packet = await readPacket(connection.client);
  connection.sequence = packet.sequence + 1;
  if (
    packet.payload.length >= USER_AT &&
    (packet.payload.readUInt32LE() & CLIENT_PROTOCOL_41) !== 0
  )
    return packet;
  throw new Refusal(ERRORS.badHandshake, 'Bad handshake');
}

/** mysqld gets TLS exactly when the consumer uses it, so it enforces its own requirements. */
async function secure(
  connection: Connection,
  request: Packet,
  { input, agent }: Endpoint,
): Promise<void> {
  connection.sequence = null;
  const { certFile, keyFile } = mysqlTlsPaths(input.tls);
  const [cert, key] = await Promise.all([readFile(certFile), readFile(keyFile)]);
  const payload = request.payload.subarray(0, USER_AT);
  payload.writeInt32LE(payload.readUInt32LE() & ~WITHHELD);
  send(connection.server, payload, request.sequence);
  const server = await startTls(connection.server, { ca: [], rejectUnauthorized: false });
  connection.server = server;
  const minVersion = agent.situation.tlsVersions.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3';
  connection.client = acceptTls(connection.client, serverContext(cert, key, minVersion));
}

/** mysqld sees the member's address, so the endpoint itself compares the consumer's with the host. */
async function requireEntitlement(connection: Connection, endpoint: Endpoint): Promise<void> {
  const { agent, signal } = endpoint;
  const isAdmitted = (): boolean =>
    agent.situation.accounts.some(
      ({ user, host }) => user === connection.user && admits(host, connection.address),
    );
  // The account may have been entitled a moment ago.
  if (!isAdmitted()) await agent.nextSituation(signal);
  if (!isAdmitted()) throw denied(connection);
}

/** @returns mysqld's OK packet, which the consumer has not got yet */
async function relayAuthentication(connection: Connection, login: Packet): Promise<Packet> {
  const { client, server } = connection;
  send(server, login.payload, login.sequence);
  for (;;) {
    const { payload, sequence } = await readPacket(server);
    connection.sequence = sequence;
    if (payload[0] === OK) return { payload, sequence };
    if (payload[0] === ERROR) throw Refusal.from(payload);
    send(client, payload, sequence);
    if (payload[0] === MORE_DATA && payload[1] === FAST_AUTHENTICATION) continue;
    const answer = await readPacket(client);
    send(server, answer.payload, answer.sequence);
  }
}

function denied({ user, address }: Connection): Refusal {
  return new Refusal(
    ERRORS.accessDenied,
    `Access denied for user '${user}'@'${address}': the binlog endpoint admits only the account of a MysqlUser with spec.binlogAccess, from the hosts that it lists`,
  );
}
