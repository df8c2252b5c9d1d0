/** The lead ends the migration once the source's data can no longer change (M4). */
import { EMPTY_GTIDS, formatGtidSet, type GtidSet, subtractGtids, unionGtids } from '@radondb/api';
import type { MigrationSettings } from '@radondb/api/agent-protocol';
import { cutOverStatements, readImported } from '@radondb/migration/accounts';
import { messageOf } from '@radondb/runtime';
import { noOpsOf } from '../../ha/core/cluster-log.ts';
import { type SourceFacts, whyNotFinal, whyStillChanging } from '../../ha/core/migration.ts';
import type { Needs } from '../../ha/member/context.ts';
import { proposeChange } from '../../ha/member/site/change.ts';
import { majorityExecutes } from '../../ha/member/site/peer.ts';
import { SourceBinlog } from './source/source-binlog.ts';
import type { SourceReader } from './source/source-reader.ts';
import type { MigrationContext } from './state.ts';
import { targetFacts } from './target.ts';

const APPLY_MS = 1_000;
const STATEMENT_MS = 5_000;
const NOT_APPLIED = 'a majority of the voters has not applied all transactions of the source yet';

export interface CutOverRequest {
  readonly epoch: number;
  readonly settings: MigrationSettings;
  readonly reader: SourceReader;
  /** The source as it was just read. */
  readonly before: SourceFacts;
  /** Whether a transaction that the lead has just executed invalidates the verification. */
  readonly isOutdated: () => Promise<boolean>;
  /** Runs `work` in the member's turn, unless this member has stopped leading. */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
}

/**
 * The caller must have checked the verification.
 * @returns what the cutover is waiting for, or null once it is proposed
 */
export async function cutOver(
  context: MigrationContext,
  request: CutOverRequest,
  signal: AbortSignal,
): Promise<string | null> {
  const { epoch, settings, reader, before, inTurn } = request;
  const { server, file, config, clock, primaryState, migration } = context;
  const noticedAtMs = clock.unixMs();
  const { acceptReadOnly } = settings;
  const changing = whyStillChanging(before, acceptReadOnly);
  if (changing !== null) return changing;
  if (file.record.unsound)
    return `the data of ${config.member} may be inconsistent: switch over to another member`;
  const [isApplied, accounts] = await Promise.all([
    isRedundant(context, before.executed, signal),
    reader.accounts(await targetFacts(context, settings.series), signal),
  ]);
  if (!isApplied) return NOT_APPLIED;
  const use = { what: 'prepare the cutover', deadlineMs: STATEMENT_MS, signal };
  const { prepared, imported } = await server.sql.write(use, async (session) => ({
    prepared: await session.rows('XA RECOVER'),
    imported: await readImported(session),
  }));
  if (prepared.length > 0)
    return `the source has ${prepared.length} prepared XA transaction(s): commit or roll them back there`;
  return await inTurn(async () => {
    if (!(await server.sql.stopReceiver(STATEMENT_MS))) return 'the receiver did not stop';
    const { executed, retrieved } = await server.sql.content();
    const held = unionGtids(executed, retrieved);
    // It can have received heartbeats meanwhile. They become part of the cluster's history.
    if (!(await isRedundant(context, held, signal))) return NOT_APPLIED;
    if (await request.isOutdated()) return 'the rows must be compared again';
    const replicated = subtractGtids(held, noOpsOf(context.cluster.state));
    const why = await whyNotNow(request, replicated, signal);
    if (why !== null) return why;
    if (migration.settings?.cutOver !== true) return 'the request was withdrawn';
    const accountStatements = cutOverStatements(imported, accounts, settings.namespace);
    const { accountsWithoutLogin } = migration.activity;
    const gtids = formatGtidSet(held);
    const change = { kind: 'cut-over', gtids, accountStatements, accountsWithoutLogin } as const;
    const entry = { epoch, change, cause: 'cutover of the migration' };
    try {
      return (await proposeChange(context, entry, noticedAtMs)) ? null : 'the lead has changed';
    } catch (error) {
      // The entry may still be committed, and would make whatever is received from now on void.
      const unknown = `the cutover has an unknown outcome: ${messageOf(error)}`;
      primaryState.refuse(epoch, unknown);
      return null;
    }
  });
}

/** Whether the lead and a majority of the voters execute these transactions within a second. */
async function isRedundant(
  context: Needs<'cluster' | 'config' | 'peers' | 'server'>,
  set: GtidSet,
  signal: AbortSignal,
): Promise<boolean> {
  const both = await Promise.all([
    context.server.sql.waitExecuted(set, { deadlineMs: APPLY_MS, signal }),
    majorityExecutes(context, { gtids: formatGtidSet(set), timeoutMs: APPLY_MS }, signal),
  ]);
  return both.every(Boolean);
}

/** Reads the source again, and what it has logged since `before`. */
async function whyNotNow(
  { settings: { acceptReadOnly }, reader, before }: CutOverRequest,
  held: GtidSet,
  signal: AbortSignal,
): Promise<string | null> {
  const after = await reader.facts(signal);
  const check = { before, after, held, acceptReadOnly };
  const why = whyNotFinal({ ...check, heartbeats: EMPTY_GTIDS });
  if (why === null) return null;
  const later = subtractGtids(unionGtids(after.executed, after.owned, held), before.executed);
  return await new SourceBinlog(reader, signal).read(before.binlogEnd, later).then(
    ({ heartbeats }) => whyNotFinal({ ...check, heartbeats }),
    (error: unknown) => `${why}, and its binlog cannot be read: ${messageOf(error)}`,
  );
}
