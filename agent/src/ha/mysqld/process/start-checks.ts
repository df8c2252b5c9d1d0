/** Checks whether a start of mysqld, and the crash recovery in it, has cost the member any data. */
import {
  formatGtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import type { Logger } from '@radondb/runtime';
import type { RecoveryFindings } from '../../ports.ts';
import { readNewestRelayed, recordBase } from '../files/disk-content.ts';
import type { RecoveryBegin } from '../files/start-marker.ts';
import type { MysqldLayout } from '../layout.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { type RelayLogFiles, resetIncompleteRelayLog } from './missing-relay-log.ts';
import { whyUnsound } from './recovery-check.ts';

/**
 * At a start, mysqld reads its relay logs backwards to the last complete transaction and cuts off
 * what follows. Some versions take a transaction of another engine for an incomplete one, so the
 * content is read first: an acknowledged write must not disappear unnoticed.
 *
 * @returns null if the relay logs cannot be read
 */
export async function newestRelayed(layout: MysqldLayout, log: Logger): Promise<string | null> {
  try {
    return formatGtidSet(await readNewestRelayed(layout.data));
  } catch (error) {
    // mysqld starts with such files and drops what it cannot read, so the loss is unknown.
    log.warn({ error: String(error) }, 'cannot read the relay logs before starting mysqld');
    return null;
  }
}

/** Reports what this start has lost. It must finish before the server counts as up. */
export async function reportRecovery(start: {
  readonly sql: MysqldSqlAdapter;
  readonly layout: MysqldLayout;
  readonly log: Logger;
  readonly found: RecoveryFindings;
  readonly began: RecoveryBegin;
  readonly relayLog: RelayLogFiles | null;
  /** The number of XA transactions that a rewind has cut off. */
  readonly cut: number;
}): Promise<void> {
  const { sql, layout, log, found, began, relayLog, cut } = start;
  const { executed, retrieved } = await sql.content();
  await recordBase(layout.data, executed);
  const held = unionGtids(executed, retrieved);
  const gone = subtractGtids(parseGtidSet(began.relayed ?? ''), held);
  if (!isEmptyGtids(gone) || began.relayed === null) {
    log.error(
      { gone: formatGtidSet(gone) },
      'mysqld may have discarded relay log transactions at startup',
    );
    await found.onLoss(gone);
  }
  if (relayLog !== null) await resetIncompleteRelayLog(sql, relayLog, found, log);
  const unsound = await whyUnsound(sql, { ...began, logFile: layout.log, cut });
  if (unsound === null) return;
  log.error(
    { why: unsound.why, gtids: formatGtidSet(unsound.suspects), ...began },
    'crash recovery may have rolled back committed transactions',
  );
  await found.onUnsound(unsound.why, unsound.suspects);
}
