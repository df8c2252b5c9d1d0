/** The lead's replication from the source. Every function here runs in the member's turn. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { MigrationSettings } from '@radondb/api/agent-protocol';
import type { ServerLogin } from '@radondb/mysql/client';
import type { Needs } from '../../ha/member/context.ts';
import { createChannel, restartReceiver } from './source/channel.ts';

const STATEMENTS_MS = 10_000;
const DRAIN_MS = 10_000;

/** Replaces whatever channel the server has. Its threads are stopped. */
export async function pointAtSource(
  context: Needs<'config' | 'file' | 'server'>,
  { source, schemas }: MigrationSettings,
  signal: AbortSignal,
): Promise<void> {
  const { server, file, config } = context;
  // The source may have purged what this member has received and not applied.
  const { retrieved } = await server.sql.content();
  await server.sql.waitExecuted(retrieved, { deadlineMs: DRAIN_MS, signal });
  await server.sql.resetReplica();
  await file.update({ followsSource: true });
  const caFile = join(config.directory, 'agent', 'source-ca.crt');
  await writeFile(caFile, source.tls.ca ?? '');
  const use = { what: 'create the channel to the source', deadlineMs: STATEMENTS_MS, signal };
  await server.sql.write(use, (session) => createChannel(session, source, caFile, schemas));
}

export async function receiveFromSource(
  { server }: Needs<'server'>,
  source: ServerLogin,
  signal: AbortSignal,
): Promise<void> {
  const use = { what: 'replicate from the source', deadlineMs: STATEMENTS_MS, signal };
  await server.sql.write(use, (session) => restartReceiver(session, source));
}
