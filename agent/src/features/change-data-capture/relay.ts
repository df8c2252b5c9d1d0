/** Relays a consumer's commands to its own session in mysqld, until it requests the binlog. */
import {
  COM,
  type Header,
  OK,
  packetOf,
  queryPayload,
  readBytes,
  readHeader,
  readSome,
  WHOLE_PACKET_BYTES,
  write,
} from '@radondb/proxy/protocol';
import { type DumpRequest, grantsQuery, purgedQuery, readCommand } from './commands.ts';
import type { Connection, Login } from './login.ts';
import { type Endpoint, suppliedGtids } from './stream.ts';

/** No rows affected, autocommit, no warnings. */
const OK_PAYLOAD = Buffer.from([OK, 0, 0, 2, 0, 0, 0]);

/** @returns null if the consumer has quit @throws Refusal */
export async function relayCommands(
  connection: Connection,
  { account, capabilities, grants }: Login,
  endpoint: Endpoint,
): Promise<DumpRequest | null> {
  const { client, server } = connection;
  const answer = (payload: Buffer): Promise<void> => write(client, packetOf(payload, 1));
  const run = (sql: string): Promise<void> =>
    write(server, packetOf(queryPayload(sql, capabilities), 0));
  const hangUp = (): void => client.destroySoon();
  server.once('close', hangUp).pipe(client, { end: false });
  for (;;) {
    const header = await readHeader(client);
    if (header.sequence !== 0 || header.length > WHOLE_PACKET_BYTES) {
      await passOn(connection, header);
      continue;
    }
    const payload = await readBytes(client, header.length);
    if (payload[0] === COM.quit) return null;
    const command = readCommand(payload, capabilities);
    switch (command.kind) {
      case 'relay':
        await write(server, packetOf(payload, 0));
        break;
      case 'register':
        await answer(OK_PAYLOAD);
        break;
      case 'show-grants':
        await run(grantsQuery(grants, account.user, account.host));
        break;
      case 'select-purged':
        await run(purgedQuery(await suppliedGtids(account.user, endpoint)));
        break;
      case 'error':
        await answer(command.refusal.payload);
        break;
      case 'refusal':
        connection.sequence = 1;
        throw command.refusal;
      case 'dump':
        server.off('close', hangUp).unpipe(client);
        connection.sequence = 1;
        return command.request;
    }
  }
}

async function passOn({ client, server }: Connection, { length, sequence }: Header): Promise<void> {
  await write(server, Buffer.from([length & 0xff, (length >> 8) & 0xff, length >> 16, sequence]));
  for (let left = length; left > 0;) {
    const piece = await readSome(client, left);
    left -= piece.length;
    await write(server, piece);
  }
}
