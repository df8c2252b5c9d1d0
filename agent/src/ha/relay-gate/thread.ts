/**
 * Relays the receiver's connection to its source. mysqld writes a transaction to the relay log
 * before it acknowledges it. So whatever the receiver sends is passed on only after a sync that
 * began after those bytes arrived. Acknowledgements that arrive during a sync share the next one.
 * Events and heartbeats pass meanwhile, so that a slow disk does not make the receiver reconnect.
 *
 * A failed sync is not caught: it ends the thread, and with it all connections.
 */
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import net from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import {
  type Address,
  CHECKPOINT_FILE,
  checkpointText,
  type GateCommand,
  type GateMessage,
  type GateRoute,
  type GateSettings,
} from './protocol.ts';
import { RelayLogSyncer } from './syncer.ts';

const CHECKPOINT_EVERY_MS = 1_000;
const BUFFER_BYTES = 65_536;

const { dataFolder, host, localAddress } = workerData as GateSettings;
const syncer = new RelayLogSyncer(dataFolder);
const checkpoint = await open(join(dataFolder, CHECKPOINT_FILE), 'w', 0o600);
const listeners = new Map<net.Server, GateRoute>();
const sockets = new Set<net.Socket>();
let admittedPort: number | null = null;
let lastRoute: GateRoute | undefined;
let savedCheckpoint = '';

const tell = (message: GateMessage): void => parentPort?.postMessage(message);

function relay(receiver: net.Socket, address: Address): void {
  const buffer = Buffer.allocUnsafe(BUFFER_BYTES);
  const resume = (): void => void (receiver.writableLength === 0 && source.resume());
  // One buffer serves all reads, so reading pauses until the receiver has taken its content.
  const callback = (bytes: number): boolean => {
    receiver.write(buffer.subarray(0, bytes), resume);
    return receiver.writableLength === 0;
  };
  const source: net.Socket = net.connect({
    ...address,
    localAddress,
    noDelay: true,
    onread: { buffer, callback },
  });
  // The bytes that wait for the same sync are sent in one write.
  let batch: { readonly sync: Promise<void>; readonly chunks: Buffer[] } | null = null;
  receiver.on('data', (bytes: Buffer) => {
    const sync = syncer.sync();
    if (batch?.sync === sync) return void batch.chunks.push(bytes);
    const chunks = [bytes];
    batch = { sync, chunks };
    void sync.then(() => {
      if (!source.destroyed && !source.write(Buffer.concat(chunks))) receiver.pause();
    });
  });
  source.on('connect', () => tell({ connectionError: null }));
  source.on('error', (error) => tell({ connectionError: error.message }));
  source.on('drain', () => receiver.resume());
  source.on('close', () => receiver.destroySoon());
  // Its last acknowledgements may still be waiting.
  receiver.on('close', () => void syncer.sync().then(() => source.destroy()));
  for (const socket of [receiver, source]) {
    sockets.add(socket);
    // mysqld reports the lost connection and reconnects.
    socket.on('error', () => {}).on('close', () => sockets.delete(socket));
  }
}

async function listen(source: Address, preferredPort: number): Promise<number> {
  for (const route of listeners.values())
    if (route.source.host === source.host && route.source.port === source.port) return route.port;
  const server = net.createServer({ noDelay: true }, (receiver) => {
    if (receiver.localPort === admittedPort) relay(receiver, source);
    else receiver.destroy();
  });
  const bind = (port: number): Promise<unknown> => once(server.listen(port, host), 'listening');
  await bind(preferredPort).catch(() => bind(0));
  const { port } = server.address() as net.AddressInfo;
  listeners.set(server, { port, source });
  lastRoute ??= { port, source };
  return port;
}

/** A port stays bound for as long as mysqld may connect to it, so that no other source gets it (I3). */
function admit(port: number | null): void {
  admittedPort = port;
  for (const socket of sockets) socket.destroy();
  if (port === null) return;
  for (const [server, route] of listeners) {
    if (route.port === port) lastRoute = route;
    else listeners.delete(server.close());
  }
}

async function saveCheckpoint(): Promise<void> {
  const text = checkpointText({ synced: syncer.synced, route: lastRoute });
  if (text === savedCheckpoint) return;
  await checkpoint.write(text, 0);
  await checkpoint.datasync();
  savedCheckpoint = text;
}

async function keepCheckpoint(): Promise<void> {
  for (;;) {
    await sleep(CHECKPOINT_EVERY_MS);
    // The checkpoint must not keep naming a file that mysqld has deleted.
    if (syncer.hasIndexChanged) await syncer.sync();
    // After a failure, the previous checkpoint is still a valid lower bound.
    await saveCheckpoint().catch(() => {});
  }
}

await saveCheckpoint();
void keepCheckpoint();

parentPort?.on('message', ({ id, ...command }: GateCommand & { readonly id: number }) => {
  const answer = (port = 0): void => tell({ id, port });
  if (command.do === 'listen') return void listen(command.source, command.port).then(answer);
  if (command.do === 'sync') return void syncer.sync().then(() => answer());
  admit(command.port);
  answer();
});
