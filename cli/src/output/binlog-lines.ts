import type { MysqlCluster } from '@radondb/api';
import { printable } from '@radondb/api/logs';
import type { Terminal } from '../terminal.ts';

type Consumer = NonNullable<NonNullable<MysqlCluster['status']>['binlogConsumers']>[number];

/** The binlog endpoint and its consumers. Nothing for a cluster without the endpoint. */
export function binlogLines({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const condition = status?.conditions?.find(({ type }) => type === 'BinlogEndpointReady');
  if (condition === undefined) return [];
  const consumers = status?.binlogConsumers ?? [];
  const notes = [
    status?.endpoints?.binlog,
    condition.status === 'True' ? undefined : `not ready (${condition.reason})`,
    consumers.length === 0 ? 'no consumers' : undefined,
  ];
  return [
    terminal.paint('dim', `binlog endpoint: ${notes.filter(Boolean).join(', ')}`),
    ...consumers.map((it) => `  ${terminal.paint(it.connected ? 'dim' : 'yellow', describe(it))}`),
  ];
}

function describe(consumer: Consumer): string {
  const { user, serverId, connected, lastSeenAt, lagSeconds, transactionsBehind, error } = consumer;
  const since = lastSeenAt === undefined ? '' : ` since ${lastSeenAt}`;
  const transactions = `${transactionsBehind} transaction${transactionsBehind === 1 ? '' : 's'}`;
  const facts = [
    connected ? 'connected' : `disconnected${since}`,
    transactionsBehind === 0 ? 'up to date' : `${transactions} and ${lagSeconds} s behind`,
    ...(error === undefined ? [] : [`last error: ${error}`]),
  ];
  return printable(`${user}, server ID ${serverId}: ${facts.join(', ')}`);
}
