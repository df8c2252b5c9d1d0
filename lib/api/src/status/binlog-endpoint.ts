/** What the status says about the binlog endpoint and its consumers. Neither affects Ready. */
import type {
  BinlogConsumerReport,
  BinlogEndpointReport,
} from '../agent-protocol/binlog-endpoint.ts';
import type { BinlogConsumerStatus } from '../v1/binlog-consumers.ts';
import type { MysqlCluster, MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { rfc3339 } from './last-failover.ts';
import { type ClusterView, type ConditionDraft, draftsOf } from './view.ts';

export const BINLOG_REASONS = Object.freeze({
  listening: 'Listening',
  notListening: 'NotListening',
  noPrimary: 'NoPrimary',
  starting: 'EndpointStarting',
  standby: 'Standby',
  migrating: 'Migrating',
});

const R = BINLOG_REASONS;
/** An error can list the GTIDs that are missing. */
const MAX_ERROR_LENGTH = 1_000;

export interface BinlogStatusInput {
  readonly view: ClusterView;
  readonly cluster: MysqlCluster;
  readonly previous: MysqlClusterStatus | undefined | null;
  /** The cluster has no primary by design. */
  readonly role: 'standby' | 'migrating' | null;
}

export function binlogStatus(input: BinlogStatusInput): {
  readonly conditions: readonly ConditionDraft[];
  readonly fields: Pick<MysqlClusterStatus, 'binlogConsumers'>;
} {
  const { view, cluster, previous, role } = input;
  const report = view.open ? view.members.get(view.log?.primary ?? '')?.binlogEndpoint : undefined;
  // Removing the field does not close the endpoint of a paused cluster.
  if (cluster.spec.binlog?.endpoint !== true && report === undefined)
    return { conditions: [], fields: {} };
  const conditions = [conditionOf(input, report)];
  // During a change of primary, the known consumers are listed as disconnected.
  const consumers =
    report !== undefined && (report.listening || report.consumers.length > 0)
      ? report.consumers.map(consumerOf).toSorted(byAccount)
      : (previous?.binlogConsumers ?? []).map((it) => ({ ...it, connected: false }));
  const isListed = role === null && consumers.length > 0;
  return { conditions, fields: isListed ? { binlogConsumers: consumers } : {} };
}

function conditionOf(
  { view, role }: BinlogStatusInput,
  report: BinlogEndpointReport | undefined,
): ConditionDraft {
  const condition = draftsOf('BinlogEndpointReady');
  const { primary = '' } = view.log ?? {};
  if (report?.error !== undefined && !report.listening)
    return condition(
      'False',
      R.notListening,
      `The binlog endpoint of ${primary} is not listening: ${report.error}`,
    );
  if (role === 'standby')
    return condition(
      'False',
      R.standby,
      'A standby has no primary, and so no binlog endpoint. Consumers connect to the active site.',
    );
  if (role === 'migrating')
    return condition(
      'False',
      R.migrating,
      'A migrating cluster has no primary, so the binlog endpoint opens after the cutover.',
    );
  if (!view.open)
    return condition(
      'Unknown',
      R.noPrimary,
      'The binlog endpoint opens when the cluster has a primary.',
    );
  return report?.listening === true
    ? condition('True', R.listening, `${primary} serves the binary log.`)
    : condition('Unknown', R.starting, `Waiting for ${primary} to open the binlog endpoint.`);
}

function consumerOf(report: BinlogConsumerReport): BinlogConsumerStatus {
  const { user, host, serverId, connected, position, error } = report;
  return {
    user,
    host,
    serverId,
    connected,
    position,
    ...(!connected && { lastSeenAt: rfc3339(report.seenAtMs) }),
    lagSeconds: Math.floor(report.lagMs / 1_000),
    transactionsBehind: Math.round(report.transactionsBehind),
    ...(error !== undefined && { error: error.slice(0, MAX_ERROR_LENGTH) }),
  };
}

function byAccount(a: BinlogConsumerStatus, b: BinlogConsumerStatus): number {
  return a.user.localeCompare(b.user) || a.serverId - b.serverId || a.host.localeCompare(b.host);
}
