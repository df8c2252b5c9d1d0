/** The lead ends the migration once the source's data can no longer change (M4). */
import { formatGtidSet, unionGtids } from '@radondb/api';
import type { MigrationSettings } from '@radondb/api/agent-protocol';
import { cutOverStatements, readImported } from '@radondb/migration/accounts';
import { messageOf } from '@radondb/runtime';
import { type SourceFacts, whyNotFinal, whyStillChanging } from '../../core/migration.ts';
import type { SourceReader } from '../../migration/source-reader.ts';
import type { MemberContext } from '../context.ts';
import { proposeChange } from '../site/change.ts';
import { majorityExecutes } from '../site/peer.ts';
import { targetFacts } from './target.ts';

const APPLY_MS = 1_000;
const STATEMENT_MS = 5_000;

export interface CutOverRequest {
  readonly epoch: number;
  readonly settings: MigrationSettings;
  readonly reader: SourceReader;
  /** The source as it was just read. */
  readonly before: SourceFacts;
  /** Runs `work` in the member's turn, unless this member has stopped leading. */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
}

/** The caller has checked the verification. @returns what it waits for; null once it is proposed */
export async function cutOver(
  context: MemberContext,
  { epoch, settings, reader, before, inTurn }: CutOverRequest,
  signal: AbortSignal,
): Promise<string | null> {
  const { server, memory, file, config, clock } = context;
  const noticedAtMs = clock.unixMs();
  const { acceptReadOnly } = settings;
  const changing = whyStillChanging(before, acceptReadOnly);
  if (changing !== null) return changing;
  if (file.record.unsound)
    return `the data of ${config.member} may be inconsistent: switch over to another member`;
  const gtids = formatGtidSet(before.executed);
  const [isApplied, isRedundant, accounts] = await Promise.all([
    server.sql.waitExecuted(before.executed, { deadlineMs: APPLY_MS, signal }),
    majorityExecutes(context, { gtids, timeoutMs: APPLY_MS }, signal),
    reader.accounts(await targetFacts(context, settings.series), signal),
  ]);
  if (!isApplied || !isRedundant)
    return 'a majority of the voters has not applied all transactions of the source yet';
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
    const why = whyNotFinal({ before, after: await reader.facts(signal), held, acceptReadOnly });
    if (why !== null) return why;
    if (memory.migration.settings?.cutOver !== true) return 'the request was withdrawn';
    const accountStatements = cutOverStatements(imported, accounts, settings.namespace);
    const change = { kind: 'cut-over', gtids, accountStatements } as const;
    const entry = { epoch, change, cause: 'cutover of the migration' };
    try {
      return (await proposeChange(context, entry, noticedAtMs)) ? null : 'the lead has changed';
    } catch (error) {
      // The entry may still be committed, and would make whatever is received from now on void.
      const unknown = `the cutover has an unknown outcome: ${messageOf(error)}`;
      memory.primary.refused = { epoch, why: unknown };
      return null;
    }
  });
}
