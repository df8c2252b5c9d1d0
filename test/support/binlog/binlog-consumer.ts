/** A client of the binlog endpoint that shares no protocol code with it: the driver reads the packets. */
import { EMPTY_GTIDS, type GtidSet, GtidSetBuilder, unionGtids } from '@radondb/api/gtid';
import { BEFORE_DUMP, type DumpOptions, dumpedEvents, dumpRequest } from '@radondb/mysql/binlog';
import { ByteConnection, type ServerLogin } from '@radondb/mysql/client';
import { eventually } from '../mysql/mysqld-sandbox.ts';

export interface ConsumerOptions extends DumpOptions {
  readonly has?: GtidSet;
  /** Statements to run before the request. */
  readonly before?: readonly string[];
  /** The request itself, instead of a valid one. */
  readonly command?: Buffer;
  readonly onTransaction?: (gtid: string) => Promise<void> | void;
}

/** `ended` resolves to the error's message, or to null at the end of the binlog. */
export async function consume(login: ServerLogin, options: ConsumerOptions = {}) {
  const { has = EMPTY_GTIDS, before = [], command, onTransaction } = options;
  const connection = await ByteConnection.open(login);
  for (const statement of [BEFORE_DUMP, ...before]) await connection.rows(statement);
  const request = command ?? dumpRequest(has, { stopsAtEnd: false, serverId: 7, ...options });
  const received = new GtidSetBuilder();
  const order: string[] = [];
  let bytes = 0;
  const read = async () => {
    for await (const { gtid, body } of dumpedEvents(connection.replies(request))) {
      bytes += body.length;
      if (gtid === undefined) continue;
      received.add(gtid);
      order.push([gtid.uuid, gtid.tag, gtid.number].filter(Boolean).join(':'));
      await onTransaction?.(order.at(-1)!);
    }
  };
  let failure: string | null = null;
  const ended = read()
    .then(
      () => null,
      (error) => (failure = error.message),
    )
    .finally(() => connection.close());
  const position = () => unionGtids(has, received.build());
  return {
    connection,
    order,
    ended,
    position,
    bytes: () => bytes,
    reaches: (gtids: GtidSet, deadlineMs?: number) =>
      eventually(
        `the consumer has ${gtids}`,
        async () => {
          const isThere = String(unionGtids(position(), gtids)) === String(position());
          if (!isThere && failure !== null) throw new Error(failure);
          return isThere;
        },
        deadlineMs,
      ),
    close: async () => {
      connection.close();
      await ended;
    },
  };
}
