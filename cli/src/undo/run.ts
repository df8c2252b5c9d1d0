/** `radondb undo`: the primary's agent does the work, so no row travels to this machine but the samples. */
import { randomUUID } from 'node:crypto';
import { MemberError } from '@radondb/agent-client';
import { UNDO_NEEDS_ARCHIVE, type UndoRequest, type UndoResult } from '@radondb/api/agent-protocol';
import { isForbidden } from '@radondb/kube';
import { SourceError, withSecrets } from '@radondb/kube/clusters';
import { messageOf } from '@radondb/runtime';
import { canConfirm, confirm } from '../confirm.ts';
import { EXIT, NotDoneError } from '../exit-codes.ts';
import { agentOf, withAgent } from '../kube/agent.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { findSource } from '../restore/source.ts';
import type { Terminal } from '../terminal.ts';
import { withProgress } from '../transfer/progress.ts';
import { onStopSignals } from '../up/stop-signals.ts';
import { proxyOf } from '../with-endpoint.ts';
import { describeOutcome, describeRows } from './describe.ts';

export interface UndoOptions {
  readonly gtid: string;
  readonly dryRun?: boolean;
  readonly sideTables?: boolean;
  readonly identitySecret?: string;
  readonly yes?: boolean;
  readonly localFolder: string;
}

const ANSWER_MS = 30_000;
const UNKNOWN =
  'The undo is applied completely or not at all. It is safe to run the command again.';

export async function undo(
  access: KubeAccess,
  terminal: Terminal,
  name: string,
  options: UndoOptions,
): Promise<void> {
  const { gtid, dryRun, sideTables, yes } = options;
  const run = (mode: UndoRequest['mode']): Promise<UndoResult> =>
    askPrimary(access, terminal, name, { ...options, mode });
  const asks = !dryRun && !sideTables && !yes && canConfirm();
  const wanted = sideTables ? 'side-tables' : 'apply';
  let result = await run(dryRun || asks ? 'dry-run' : wanted);
  terminal.out(describeRows(gtid, result));
  if (asks && result.outcome === 'possible') {
    await confirm(`Undo this transaction in ${name}?`);
    result = await run('apply');
    if (result.outcome === 'conflict') terminal.out(describeRows(gtid, result));
  }
  const outcome = describeOutcome(
    { command: access.command, place: access.place, name, gtid },
    result,
  );
  if (result.cause !== undefined) throw new NotDoneError(outcome);
  terminal.out(`${outcome}\n`);
}

async function askPrimary(
  access: KubeAccess,
  terminal: Terminal,
  name: string,
  options: UndoOptions & Pick<UndoRequest, 'mode'>,
): Promise<UndoResult> {
  const { client, namespace, call, command, place } = access;
  const { gtid, mode } = options;
  const { pod: primary } = await proxyOf(access, name, 'primary');
  const cluster = await getCluster(access, name);
  const target = await agentOf(access, cluster, primary);
  if (target === null) throw new NotDoneError(`The agent of ${primary} cannot be reached`);
  const archive = cluster.spec.backup && (await findSource(access, name, options)).resolved;
  // Only a purged transaction needs the Secrets of the archive.
  let ifPurged = UNDO_NEEDS_ARCHIVE;
  const source =
    archive &&
    (await withSecrets(archive, client, { namespace, signal: call.signal }).catch(
      (error: unknown) => {
        if (!(error instanceof SourceError) && !isForbidden(error)) throw error;
        ifPurged = `the primary has purged it, and the archive cannot be read: ${messageOf(error)}`;
        return undefined;
      },
    ));
  const request = { id: randomUUID(), gtid, mode, ...(source && { source }) };
  const explain = (error: unknown): never => {
    const code = error instanceof MemberError ? error.code : null;
    if (code === 'NOT_FOUND')
      throw new NotDoneError(
        `The agent of ${primary} is too old for an undo. To update it, run ${command} restart ${name}${place}`,
      );
    if (code === 'NOT_PRIMARY')
      throw new NotDoneError(`${primary} is no longer the primary. Run the command again`);
    if (mode === 'apply') terminal.err(`${UNKNOWN}\n`);
    throw error;
  };
  // The agent stops when the connection closes.
  const exit = (): void => {
    if (mode === 'apply') terminal.err(`\n${UNKNOWN}\n`);
    process.exit(EXIT.interrupted);
  };
  let progress = 'Starting';
  const poll = (): Promise<UndoResult> =>
    withAgent(access, target, async (members, way) => {
      for (;;) {
        const answer = await members
          .undo(way, request, { ...call, timeoutMs: ANSWER_MS })
          .catch(explain);
        if (answer.result?.cause === UNDO_NEEDS_ARCHIVE)
          return { ...answer.result, cause: ifPurged };
        if (answer.result !== undefined) return answer.result;
        progress = answer.progress;
      }
    });
  return await withProgress(terminal, () => progress, poll).finally(onStopSignals(exit, exit));
}
