/** The steps for a cluster that stays closed because crash recovery has lost XA transactions. */
import type { MemberReport } from '../agent-protocol.ts';
import { countGtids, EMPTY_GTIDS } from '../gtid.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { contentOf, lastPrimary } from './survivor.ts';

/** Only the agent's account may run BINLOG statements on a member that is closed to clients. */
const CLIENT =
  'MYSQL_PWD=$(cat "$RADONDB_INTERNAL_DIR/agent") mysql -u radondb_agent -S mysqld.sock --init-command="SET GLOBAL super_read_only=OFF"';

/** Null unless one of these voters has saved the binlogs of such transactions. */
export function lostXaAdvice(
  { metadata }: MysqlCluster,
  reports: readonly MemberReport[],
  unreachable: readonly string[],
): string | null {
  const count = (it: MemberReport): number => countGtids(contentOf(it) ?? EMPTY_GTIDS);
  const holders = reports.filter(({ lostXa }) => lostXa?.folder !== undefined);
  // A replica can have applied later changes of the lost rows, which the steps would overwrite.
  const best = lastPrimary(holders) ?? holders.toSorted((a, b) => count(b) - count(a))[0];
  if (best?.lostXa === undefined) return null;
  const { member, lostXa } = best;
  const { name, namespace = 'default' } = metadata;
  const read = `mysqlbinlog --include-gtids=${lostXa.gtids}`;
  const files = `${member}-xa/binlog.[0-9]*`;
  return [
    `Crash recovery may have rolled back the XA transactions ${lostXa.gtids}, and no available member is known to have their rows, so the cluster stays closed.`,
    ...unreachable.map((it) => `${it} does not answer and may have them: bring it back first.`),
    'The list can include intact transactions, and applying one again can duplicate or overwrite rows. Leave out those that the member has.',
    `Their binlog is in ${lostXa.folder} on ${member}. To copy it, review them, and apply them to ${member}, run:`,
    `  kubectl cp -n ${namespace} -c mysql ${member}:${lostXa.folder} ${member}-xa`,
    `  ${read} --verbose --base64-output=DECODE-ROWS ${files}`,
    `  ${read} --skip-gtids --disable-log-bin --idempotent ${files} | kubectl exec -i -n ${namespace} -c mysql ${member} -- sh -c 'cd "$RADONDB_DATA_DIR/mysql" && ${CLIENT}'`,
    `To open the cluster with the data of ${member}, whether or not you have applied them, run:`,
    `  kubectl radondb recover ${name} ${member} -n ${namespace} --accept-data-loss`,
    'The other members are then rebuilt.',
  ].join('\n');
}
