/** Requests to a migrating cluster, and the waits for their results. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import {
  isMigrationOver,
  type MigrationStatus,
  VERIFY_MIGRATION_ANNOTATION,
} from '@radondb/api/v1';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { printable } from '@radondb/mysql/sql';
import { confirm } from '../confirm.ts';
import { NotDoneError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { mergePatch } from '../kube/field-manager.ts';
import { patientLook } from '../kube/patient-look.ts';
import { cutOverWarnings, verificationLines } from '../output/migration-lines.ts';
import type { Terminal } from '../terminal.ts';
import { lostAccountLines, undeclared } from './lost-accounts.ts';

const LOOK_MS = { soon: 100, later: 1_000 };
const PROGRESS_EVERY_MS = 5_000;
const UNSEEN: MigrationStatus = { phase: 'Starting', message: 'Waiting for the controller.' };

export interface Call {
  readonly access: KubeAccess;
  readonly terminal: Terminal;
  readonly name: string;
  readonly waitMs: number;
}

async function getMigration({ access, name }: Call): Promise<MigrationStatus> {
  return migrationOf(await getCluster(access, name));
}

export async function readStatus(
  call: Call,
  waits: boolean,
): Promise<{ readonly status: MigrationStatus; readonly warnings: readonly string[] }> {
  const awaited = waits ? await awaitReady(call) : null;
  const cluster = await getCluster(call.access, call.name);
  return { status: awaited ?? migrationOf(cluster), warnings: cutOverWarnings(cluster) };
}

async function awaitReady(call: Call): Promise<MigrationStatus> {
  const status = await follow(call, (migration, cluster) => {
    requireEqual(call, migration);
    return isMigrationOver(migration) || conditionOf(cluster, 'Ready')?.status === 'True';
  });
  return status ?? late(call, 'The migration continues');
}

export async function verifyRows(call: Call): Promise<string> {
  await requireRunning(call);
  const request = new Date().toISOString();
  await patch(call, { metadata: { annotations: { [VERIFY_MIGRATION_ANNOTATION]: request } } });
  const status = await follow(
    call,
    (migration) => migration.verification?.request === request || isMigrationOver(migration),
  );
  const { verification } = status ?? late(call, 'The comparison continues');
  if (verification?.request !== request)
    throw new NotDoneError(`${call.name} has cut over before the comparison could start`);
  const text = verificationLines(verification).join('\n');
  if (!verification.equal) throw new NotDoneError(`${call.name}: ${text}`);
  return text;
}

export async function cutOver(
  call: Call,
  { acceptReadOnly, yes }: { readonly acceptReadOnly?: true; readonly yes?: true },
): Promise<string> {
  const { name, access } = call;
  const before = await getMigration(call);
  if (isMigrationOver(before)) return before.message;
  await requireRunning(call);
  // The tables that were not compared are compared once the source is read-only.
  if (before.verification?.equal !== true && before.verification?.incomplete !== true)
    throw new NotDoneError(
      `Cannot cut over: the rows of ${name} are not verified. ${printable(before.message)} Keep the source writable, and wait with ${access.command} migrate status ${name} --wait${access.place}`,
    );
  const named = await nameLostAccounts(call, before, []);
  if (named.length > 0 && yes !== true) await confirm('Cut over without these accounts?');
  await patch(call, {
    spec: { migration: { cutOver: true, ...(acceptReadOnly && { acceptReadOnly }) } },
  });
  let service = 'accepts writes';
  const done = await follow(call, (migration, cluster) => {
    if (cluster.spec.readOnly === true) service = 'stays read-only until spec.readOnly is false';
    const isOpen = conditionOf(cluster, 'Available')?.status === 'True';
    return migration.reason === 'RowsDiffer' || (isMigrationOver(migration) && isOpen);
  });
  if (done === null || !isMigrationOver(done))
    // A forgotten request would cut over whenever somebody makes the source read-only.
    throw new NotDoneError(`${name} has not cut over: ${await cancelCutOver(call)}`);
  await nameLostAccounts(call, done, named);
  return `cut over. The cluster ${service}: point your applications at it, and keep the source read-only`;
}

/** Prints those that are not named yet, and returns them. */
async function nameLostAccounts(
  { access, terminal, name }: Call,
  { accountsWithoutLogin }: MigrationStatus,
  named: readonly string[],
): Promise<readonly string[]> {
  const all = await undeclared(access, name, accountsWithoutLogin);
  const lost = all.filter((account) => !named.includes(account));
  for (const line of lostAccountLines(name, lost)) terminal.err(`${line}\n`);
  return lost;
}

export async function cancelCutOver(call: Call): Promise<string> {
  const { phase } = await getMigration(call);
  if (phase === 'CuttingOver' || isMigrationOver({ phase }))
    throw new NotDoneError(`The cutover of ${call.name} is decided and cannot be withdrawn`);
  await patch(call, { spec: { migration: { cutOver: false } } });
  const { command, place } = call.access;
  return `the request is withdrawn. Before you make the source writable again, check that the phase is still Following: ${command} migrate status ${call.name}${place}`;
}

function migrationOf({ metadata, spec, status }: MysqlCluster): MigrationStatus {
  if (status?.migration !== undefined) return status.migration;
  if (spec.bootstrap?.migrate !== undefined) return UNSEEN;
  throw new NotDoneError(`${metadata.name} was not created with spec.bootstrap.migrate`);
}

async function requireRunning({ access, name }: Call): Promise<void> {
  const cluster = await getCluster(access, name);
  if (isMigrationOver(migrationOf(cluster)))
    throw new NotDoneError(`The migration of ${name} is over`);
  if (cluster.spec.paused === true) throw new NotDoneError(`${name} is paused: resume it first`);
}

function requireEqual({ name }: Call, { reason, verification }: MigrationStatus): void {
  if (reason === 'RowsDiffer' && verification !== undefined)
    throw new NotDoneError(`${name}: ${verificationLines(verification).join('\n')}`);
}

async function patch({ access, name }: Call, value: object): Promise<void> {
  await mergePatch(access, MYSQL_CLUSTERS, name, value);
}

/** Prints each new message, and the progress every few seconds. @returns null at the timeout */
async function follow(
  call: Call,
  isDone: (migration: MigrationStatus, cluster: MysqlCluster) => boolean,
): Promise<MigrationStatus | null> {
  const { access, terminal, name, waitMs } = call;
  const look = patientLook(access, terminal, call);
  const beganMs = performance.now();
  let said = { text: '', phase: '', atMs: 0 };
  for (;;) {
    const cluster = await look();
    const migration = migrationOf(cluster);
    const isSeen = cluster.status?.observedGeneration === cluster.metadata.generation;
    if (isSeen && isDone(migration, cluster)) return migration;
    const { phase, message, progress } = migration;
    const tables = (progress?.tables ?? []).map(
      (it) => `${it.name} ${it.rowsDone}/${it.rowsTotal}`,
    );
    const text = printable([message, tables.join(', ')].join(' ').trim());
    const nowMs = performance.now();
    const isDue = !progress || phase !== said.phase || nowMs - said.atMs > PROGRESS_EVERY_MS;
    if (isSeen && text !== said.text && isDue) {
      terminal.err(`${name}: ${text}\n`);
      said = { text, phase, atMs: nowMs };
    }
    if (nowMs - beganMs > waitMs) return null;
    await sleep(cluster.spec.migration?.cutOver === true ? LOOK_MS.soon : LOOK_MS.later);
  }
}

function late({ access, name, waitMs }: Call, what: string): never {
  throw new NotDoneError(
    `${name}: not done after ${waitMs / 1_000} s. ${what}: follow it with ${access.command} migrate status ${name}${access.place}`,
  );
}
