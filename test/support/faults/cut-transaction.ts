/** A way to a source that dies while it sends a transaction: after so many of its events, at the border of two packets. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';
const COM_BINLOG_DUMP_GTID = 0x1e;
/** Event types that begin a transaction: with a plain GTID and with a tagged one. */
const GTID_EVENTS = [33, 42];
const SEMI_SYNC_MAGIC = 0xef;

export interface CutTransaction extends AsyncDisposable {
  readonly host: string;
  readonly port: number;
  /** Cuts the next transaction after so many events; 1: only its GTID comes. Resolves when that has happened. */
  cutAfter(events: number): Promise<void>;
}

/** @param source reached without TLS */
export async function cutTransaction(source: {
  readonly host: string;
  readonly port: number;
}): Promise<CutTransaction> {
  const sockets = new Set<Socket>();
  let left = Number.POSITIVE_INFINITY;
  let isWithin = false;
  let onCut = (): void => {};
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
    onCut();
  };
  /** False: nothing after this packet gets through. */
  const goesOn = (packet: Buffer): boolean => {
    if (left === Number.POSITIVE_INFINITY) return true;
    const header = packet[5] === SEMI_SYNC_MAGIC ? 7 : 5;
    isWithin ||= GTID_EVENTS.includes(packet[header + 4] ?? 0);
    if (isWithin) left -= 1;
    return left > 0;
  };
  const way = createServer((client) => {
    const there = connect(source.port, source.host);
    for (const socket of [client, there]) {
      sockets.add(socket);
      socket.on('error', () => {});
    }
    client.on('close', () => there.destroy());
    there.on('close', () => client.end());
    let sendsLog = false;
    client.on('data', (data) => {
      sendsLog ||= data[4] === COM_BINLOG_DUMP_GTID;
      there.write(data);
    });
    let held = Buffer.alloc(0);
    there.on('data', (data) => {
      held = Buffer.concat([held, data]);
      while (held.length >= 4 && held.length >= 4 + held.readUIntLE(0, 3)) {
        const packet = held.subarray(0, 4 + held.readUIntLE(0, 3));
        held = held.subarray(packet.length);
        const last = sendsLog && !goesOn(packet);
        client.write(packet, last ? cut : undefined);
        if (!last) continue;
        there.destroy();
        return;
      }
    });
  }).listen(0, HOST);
  await once(way, 'listening');
  return {
    host: HOST,
    port: (way.address() as AddressInfo).port,
    async cutAfter(events) {
      await new Promise<void>((resolve) => {
        onCut = resolve;
        left = events;
      });
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => way.close(resolve));
    },
  };
}
