/** Keeps scheduled events enabled or disabled, as their owners left them, on every new primary. */
import type { Finding } from '@radondb/api';
import { escapeControls } from '@radondb/api/logs';
import { isTransient, type WriteSession } from '@radondb/mysql/accounts';
import { MysqlStatementError } from '@radondb/mysql/client';
import { nameList, tickOrThrow } from '@radondb/runtime';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { EventReconciler, type EventSources, type UnrestoredEvent } from './event-reconciler.ts';
import { readKnownStates } from './event-store.ts';
import { loggedStatements } from './logged-statements.ts';

const INTERVAL_MS = 2_000;
const STATEMENT_MS = 15_000;

export const eventStatus: BackgroundTask = {
  name: 'event-status',
  runsOn: 'primary',
  async run(signal, context) {
    const sources = sourcesOf(context, signal);
    const reconciler = new EventReconciler(sources);
    // DISABLED lasts until mysqld restarts, which ends this run.
    const [server] = await sources.read((it) => it.rows('SELECT @@event_scheduler AS scheduler'));
    while (!signal.aborted) {
      try {
        const unrestored = await reconciler.reconcile();
        const held = server?.['scheduler'] === 'DISABLED' ? await sources.read(heldFindings) : [];
        context.setFindings([...findingsOf(unrestored), ...held]);
      } catch (error) {
        // A client holds a lock, or the disk is full and the server is read-only.
        if (!(error instanceof MysqlStatementError && isTransient(error.errno))) throw error;
      }
      await tickOrThrow(INTERVAL_MS, signal);
    }
  },
};

function sourcesOf({ sql, config, peers }: TaskContext, signal: AbortSignal): EventSources {
  const use = { what: 'synchronize the status of events', deadlineMs: STATEMENT_MS, signal };
  return {
    read: async (work) => await sql.use(use, work),
    write: async (work) =>
      await sql.use({ ...use, keep: false }, async (session) => {
        await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
        await work(session);
      }),
    loggedStatements: () => loggedStatements(mysqldLayout(config.directory).data, signal),
    askMembers: async () => {
      const others = config.peers.filter(({ name }) => name !== config.member);
      const answers = await Promise.allSettled(
        others.map(async ({ name }) => await peers.events(name, { signal })),
      );
      return answers.flatMap((it) => (it.status === 'fulfilled' ? [it.value.events] : []));
    },
  };
}

async function heldFindings(session: WriteSession): Promise<readonly Finding[]> {
  const enabled = (await readKnownStates(session)).filter(({ status }) => status === 'ENABLED');
  if (enabled.length === 0) return [];
  const names = nameList(enabled.map(({ schema, name }) => escapeControls(`${schema}.${name}`)));
  const message = `Scheduled events are held: ${names}. To let them run, remove event_scheduler from spec.mysql.config, which restarts the members.`;
  return [{ type: 'EventsHeld', status: 'True', reason: 'EventSchedulerDisabled', message }];
}

function findingsOf(unrestored: readonly UnrestoredEvent[]): readonly Finding[] {
  if (unrestored.length === 0) return [];
  const names = unrestored.map(
    ({ schema, name, error }) => `${schema}.${name} (${error ?? 'previous status unknown'})`,
  );
  return [
    {
      type: 'EventsSuspended',
      status: 'True',
      reason: 'EventStatusNotRestored',
      message: `Scheduled events have not resumed after a change of primary: ${nameList(names)}. Wait for the previous primary to return, or run ALTER EVENT with ENABLE or DISABLE on each.`,
    },
  ];
}
