/**
 * A session of the internal account, which reads a member's binlog for a consumer. No byte of the
 * consumer reaches it, so the consumer can neither acknowledge a commit nor replace a member's dump.
 */
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { dumpRequest } from '@radondb/mysql/binlog';
import {
  basicLogin,
  BASIC_CAPABILITIES as CAPABILITIES,
  ERROR,
  ERRORS,
  logIn,
  query,
  quit,
  Refusal,
  readPacket,
  readSome,
  send,
} from '@radondb/proxy/protocol';
import { outgoingAddress } from '../../config/local-address.ts';
import { mysqlTlsPaths } from '../../ha/mysqld/tls-paths.ts';
import type { DumpRequest } from './commands.ts';
import type { EndpointInput, OtherMember } from './messages.ts';
import type { DumpSettings } from './supply.ts';

/** A stream holds about twice this much: one batch that is being sent and one that is being read. */
const BATCH_BYTES = 256 * 1024;
const LOGIN_MS = 10_000;
/** The read timeout of a dump from another member. */
const SILENT_MS = 120_000;
const NO_SUCH_LOG = 1220;
/** After the status byte, the event's header and a position. */
const ROTATE_NAME_AT = 1 + 19 + 8;

export class DumpSession implements Disposable {
  readonly #socket: Socket;
  #isDumping = false;

  private constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** @param member null for this member */
  static async open(
    input: EndpointInput,
    member: OtherMember | null,
    signal: AbortSignal,
  ): Promise<DumpSession> {
    const from = outgoingAddress(input.mysqld);
    const { host, port } = member ?? { ...input.mysqld, host: from.localAddress ?? '127.0.0.1' };
    const trust =
      member === null
        ? { ca: [], rejectUnauthorized: false }
        : { ca: await readFile(mysqlTlsPaths(input.tls).caFile) };
    const plain = connect({ host, port, ...(member && from), noDelay: true, signal });
    plain.on('error', () => plain.destroy());
    using _timer = setTimeout(() => plain.destroy(new Error('the login timed out')), LOGIN_MS);
    try {
      const { user, password } = input.account;
      const tls = { ...trust, highWaterMark: BATCH_BYTES };
      const { socket } = await logIn(plain, basicLogin(user), password, tls);
      if (member !== null)
        socket.setTimeout(SILENT_MS, () => socket.destroy(new Error('the dump timed out')));
      return new DumpSession(socket);
    } catch (error) {
      plain.destroy();
      if (!(error instanceof Refusal)) throw error;
      throw new Refusal(ERRORS.tryAgain, `Cannot log in to read the binlog: ${error.message}`);
    }
  }

  async purged(): Promise<GtidSet> {
    const [value] = await query(this.#socket, 'SELECT @@GLOBAL.gtid_purged LIMIT 1', CAPABILITIES);
    return parseGtidSet(String(value ?? ''));
  }

  /** The file at which mysqld would start a dump. The session cannot be used afterwards. */
  async firstFileFor(has: GtidSet): Promise<string> {
    await query(this.#socket, "SET @source_binlog_checksum = 'NONE'", CAPABILITIES);
    this.#isDumping = true;
    send(this.#socket, dumpRequest(has), 0);
    const { payload } = await readPacket(this.#socket);
    if (payload[0] === ERROR) throw Refusal.from(payload);
    const file = payload.toString('utf8', ROTATE_NAME_AT);
    if (/^[\w-]+\.\d+$/.test(file)) return file;
    throw new Error('the dump did not begin with the name of a file');
  }

  /**
   * mysqld chooses a file by its Previous_gtids event, which can lack an XA COMMIT at the end of the
   * file before it (docs/design/mysql-facts.md). The dump must therefore start one file earlier.
   */
  async fileBefore(chosen: string): Promise<string> {
    const previous = await this.#previousGtidsOf(chosen);
    for (let file = chosen; ;) {
      const earlier = file.replace(/\d+$/, (n) => String(Number(n) - 1).padStart(6, '0'));
      const gtids = await this.#previousGtidsOf(earlier);
      if (gtids === null) return file;
      if (gtids !== previous) return earlier;
      file = earlier;
    }
  }

  /** Null if there is no such file. */
  async #previousGtidsOf(file: string): Promise<string | null> {
    try {
      const sql = `SHOW BINLOG EVENTS IN '${file}' LIMIT 1, 1`;
      return String(await query(this.#socket, sql, CAPABILITIES));
    } catch (error) {
      if (error instanceof Refusal && error.errno === NO_SUCH_LOG) return null;
      throw error;
    }
  }

  /**
   * Yields the replies without end: the caller finds the last packet.
   * @param place which of the endpoint's streams it is. mysqld notices a closed connection only when
   *   it writes, but it ends an earlier dump with the same UUID.
   */
  async *dump(
    request: DumpRequest & { readonly file: string; readonly place: number },
    { checksum, heartbeatNs }: DumpSettings,
  ): AsyncGenerator<Buffer> {
    const uuid = `00000000-0000-0000-0000-${String(request.place).padStart(12, '0')}`;
    const settings = `SET @source_binlog_checksum = '${checksum}', @source_heartbeat_period = ${heartbeatNs},
      @replica_uuid = '${uuid}', @rpl_semi_sync_replica = 0, @rpl_semi_sync_slave = 0,
      SESSION net_write_timeout = 86400`;
    await query(this.#socket, settings, CAPABILITIES);
    this.#isDumping = true;
    send(this.#socket, dumpRequest(request.has, { ...request, serverId: 1 }), 0);
    for (;;) yield await readSome(this.#socket);
  }

  [Symbol.dispose](): void {
    if (this.#isDumping) this.#socket.destroy();
    else quit(this.#socket);
  }
}
