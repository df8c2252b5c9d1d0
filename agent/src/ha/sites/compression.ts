/**
 * Compresses what the active site sends through a tunnel. MySQL's own TLS would leave nothing to
 * compress, so it ends at the agents on both sides, and the link's TLS protects the way between them.
 */
import { Duplex, finished, type Readable, type Writable } from 'node:stream';
import { constants, createZstdCompress, createZstdDecompress } from 'node:zlib';
import type { LinkBytes } from '@radondb/api/agent-protocol';
import { CLIENT_SSL, readPacket, send } from '@radondb/proxy/protocol';

/** Each chunk is one task of the thread pool. */
const CHUNK_BYTES = 64 * 1024;

export type ByteCounter = { -readonly [Key in keyof LinkBytes]: number };

/** All writes share one history, so that even small transactions compress. None is held back. */
export function compressing(socket: Duplex, bytes: ByteCounter): Duplex {
  const zstd = createZstdCompress({
    chunkSize: CHUNK_BYTES,
    flush: constants.ZSTD_e_flush,
    params: { [constants.ZSTD_c_compressionLevel]: 1 },
  });
  zstd.on('data', (chunk: Buffer) => (bytes.compressed += chunk.length)).pipe(socket);
  return joined({ socket, input: socket, output: zstd }, (count) => (bytes.uncompressed += count));
}

export function decompressing(socket: Duplex, bytes: ByteCounter): Duplex {
  const zstd = createZstdDecompress({ chunkSize: CHUNK_BYTES });
  socket.on('data', (chunk: Buffer) => (bytes.compressed += chunk.length)).pipe(zstd);
  zstd.on('data', (chunk: Buffer) => (bytes.uncompressed += chunk.length));
  return joined({ socket, input: zstd, output: socket }, () => {});
}

function joined(
  { socket, input, output }: { socket: Duplex; input: Readable; output: Writable },
  onWrite: (bytes: number) => void,
): Duplex {
  const duplex = new Duplex({
    read: () => void input.resume(),
    write(chunk: Buffer, _encoding, done) {
      onWrite(chunk.length);
      output.write(chunk, done);
    },
    final(done) {
      output.end();
      finished(socket, { readable: false }, done);
    },
    destroy(error, done) {
      for (const stream of [socket, input, output]) stream.destroy();
      done(error);
    },
  });
  const destroy = (): void => void duplex.destroy();
  for (const stream of [duplex, input, output]) stream.on('error', destroy);
  input.on('data', (chunk: Buffer) => duplex.push(chunk) || input.pause());
  input.on('end', () => duplex.push(null));
  // After an orderly end, the reader still gets the last packet, which can be an error of mysqld.
  finished(socket, { writable: false }, (error) => error && destroy());
  return duplex;
}

/** Passes on the server's greeting and the client's reply. @returns whether both now begin TLS */
export async function relayGreeting(server: Duplex, client: Duplex): Promise<boolean> {
  const greeting = await readPacket(server);
  send(client, greeting.payload, greeting.sequence);
  const reply = await readPacket(client);
  send(server, reply.payload, reply.sequence);
  return (reply.payload.readUInt16LE(0) & CLIENT_SSL) !== 0;
}
