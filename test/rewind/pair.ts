/** Two members without agents: one is killed as primary, the other takes over, the first is rewound; then the roles are changed. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type GtidSet, gtidsOfUuid, isEmptyGtids, subtractGtids, unionGtids } from '@radondb/api';
import type { RowDataPacket } from 'mysql2/promise';
import type { ControlledMysqld, RewindOutcome } from '../../agent/src/ha/ports.ts';
import type { Random } from '../checker/random.ts';
import mysql, { type Connection } from '../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  type MysqldSandbox,
  NEVER,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';
import { followWithPositions } from '../support/mysql/statement.ts';
import { differences, everythingOf } from './everything.ts';
import { SCHEMA, writeUntilCut } from './writer.ts';

export interface Trial {
  readonly void_: GtidSet;
  readonly outcome: RewindOutcome;
  /** The check after the start that found the rewind not exact; null: exact, or there was none. */
  readonly notExact: string | null;
  /** Recovery lost a prepared XA transaction, and only its end, which cannot be applied, has told: then an agent takes a clone. Null: nothing of the kind. */
  readonly noticedLate: string | null;
  /** What differs from the new primary in the end; empty: nothing. */
  readonly differs: readonly string[];
  /** Milliseconds: from the decision to a started, verified server; from there to a voter that has executed everything. */
  readonly rewindMs: number;
  readonly followMs: number;
}

export interface TrialOptions {
  readonly random: Random;
  readonly name: string;
  readonly writers: number;
  readonly kinds: readonly string[];
  /** How long writers write with acknowledgements, and then without, before the kill. */
  readonly calmMs: number;
  readonly doubtMs: number;
  /** False: acknowledgements go on until the kill, so that it may hit any moment of a commit. */
  readonly stopsAcknowledging: boolean;
  /** binlog_order_commits of the primary. */
  readonly orderedCommits: boolean;
  /** Called with mysqld down and a tail in its binlog, before the rewind: for whoever wants to do what must not be done. */
  readonly beforeRewind?: (former: SandboxMember) => Promise<void>;
}

export class RewindPair {
  readonly #sandbox: MysqldSandbox;
  primary: SandboxMember;
  replica: SandboxMember;

  private constructor(sandbox: MysqldSandbox, primary: SandboxMember, replica: SandboxMember) {
    this.#sandbox = sandbox;
    this.primary = primary;
    this.replica = replica;
  }

  static async open(sandbox: MysqldSandbox, name = 'pair'): Promise<RewindPair> {
    const [primary, replica] = (await sandbox.cluster([`${name}-a`, `${name}-b`])) as [
      SandboxMember,
      SandboxMember,
    ];
    // The trials write in statement format too, which GTID_ONLY refuses.
    await followWithPositions(replica, primary);
    const pair = new RewindPair(sandbox, primary, replica);
    const admin = await pair.admin(primary);
    for (const statement of SCHEMA) await admin.query(statement);
    admin.destroy();
    return pair;
  }

  /** As the agent, which may do everything and is in nobody's way when clients are shut out. */
  async admin(member: SandboxMember): Promise<Connection> {
    const { user, password } = this.#sandbox.credentials.agent;
    const connection = await mysql.createConnection({
      ...member.config.listen.admin,
      user,
      password,
    });
    connection.on('error', () => {});
    return connection;
  }

  /** What both are doing, and the end of their logs: for a failure that nobody expected. */
  async describe(): Promise<string> {
    const parts: string[] = [];
    for (const { name, directory, server } of [this.primary, this.replica]) {
      const log = await readFile(path.join(directory, 'logs', 'mysqld.log'), 'utf8');
      parts.push(`== ${name}`, ...log.trimEnd().split('\n').slice(-25));
      if (server.state === 'up')
        parts.push(await this.#processes(this.primary.name === name ? this.primary : this.replica));
    }
    return parts.join('\n');
  }

  async #processes(member: SandboxMember): Promise<string> {
    try {
      const connection = await this.admin(member);
      const [processes] = await connection.query(
        'SELECT ID, USER, COMMAND, TIME, STATE, INFO FROM performance_schema.processlist',
      );
      const [locks] = await connection.query(
        'SELECT OBJECT_TYPE, OBJECT_SCHEMA, OBJECT_NAME, LOCK_TYPE, LOCK_STATUS, OWNER_THREAD_ID FROM performance_schema.metadata_locks',
      );
      connection.destroy();
      return JSON.stringify({ processes, locks }, null, 0);
    } catch (error) {
      return String(error);
    }
  }

  async trial(options: TrialOptions): Promise<Trial> {
    const former = this.primary;
    const next = this.replica;
    await this.#killUnderLoad(former, next, options);
    const base = await promote(next);
    const { serverUuid } = await next.server.sql.content();
    const beyond = (content: GtidSet): GtidSet =>
      subtractGtids(content, unionGtids(base, gtidsOfUuid(content, serverUuid)));
    const void_ = beyond((await former.server.scan()).binlog);
    if (!isEmptyGtids(void_)) await options.beforeRewind?.(former);
    const began = performance.now();
    const { outcome, notExact } = await rewindAndStart(former.server, beyond, void_);
    const started = performance.now();
    const cloned = outcome.kind === 'refuse' || notExact !== null;
    if (cloned) await cloneFrom(next, former);
    let differs = await this.#follow(former, next, cloned);
    const noticedLate = differs.find((line) => line.includes('XAER_NOTA')) ?? null;
    if (noticedLate !== null) {
      await cloneFrom(next, former);
      differs = await this.#follow(former, next, true);
    }
    const ended = performance.now();
    this.primary = next;
    this.replica = former;
    return {
      void_,
      outcome,
      notExact,
      noticedLate,
      differs,
      rewindMs: started - began,
      followMs: ended - started,
    };
  }

  async #killUnderLoad(
    former: SandboxMember,
    next: SandboxMember,
    options: TrialOptions,
  ): Promise<void> {
    const { random, name, kinds } = options;
    const connections = await Promise.all(
      Array.from({ length: options.writers }, async () => await this.admin(former)),
    );
    await connections[0]?.query(
      `SET GLOBAL binlog_order_commits = ${options.orderedCommits ? 'ON' : 'OFF'}`,
    );
    const writing = connections.map((connection, writer) =>
      writeUntilCut(connection, {
        random: random.fork(`writer ${writer}`),
        writer,
        prefix: name,
        kinds,
      }),
    );
    await delay(options.calmMs);
    if (options.stopsAcknowledging) {
      await next.server.sql.stopReceiver(DEADLINE_MS);
      await delay(options.doubtMs);
    }
    await former.server.kill();
    await next.server.sql.stopReceiver(DEADLINE_MS);
    // Not before their queries have ended: destroyed, a connection never tells that it was lost.
    await Promise.all(writing);
    for (const connection of connections) connection.destroy();
  }

  async #follow(
    former: SandboxMember,
    next: SandboxMember,
    cloned: boolean,
  ): Promise<readonly string[]> {
    await followWithPositions(former, next);
    await next.server.sql.barrier(1, DEADLINE_MS);
    const [here, there] = [await this.admin(former), await this.admin(next)];
    try {
      // A clone brings tables of other engines than InnoDB empty (MySQL manual, “Clone Plugin Limitations”).
      if (cloned) await there.query('TRUNCATE TABLE trial.m');
      // Of clients that are gone: nobody will end them.
      await rollBackPrepared(there);
      const { executed } = await next.server.sql.content();
      const caughtUp = await former.server.sql.waitExecuted(executed, {
        deadlineMs: DEADLINE_MS,
        signal: NEVER,
      });
      if (!caughtUp) {
        const { applierError, receiverError } = await former.server.sql.observe();
        return [`it does not catch up: ${applierError ?? receiverError ?? 'no error'}`];
      }
      return differences(await everythingOf(here), await everythingOf(there));
    } finally {
      here.destroy();
      there.destroy();
    }
  }
}

async function cloneFrom(donor: SandboxMember, { server }: SandboxMember): Promise<void> {
  await server.kill();
  await server.clone(donor.source, { signal: NEVER, beforeSwap: async () => {} });
  await server.start(NEVER);
  await server.dropPrevious();
}

/** What the elected does (agent/src/ha/member/election/promote.ts), with everything that it has. Resolves to its content before it wrote. */
async function promote(next: SandboxMember): Promise<GtidSet> {
  const { sql } = next.server;
  const held = await sql.content();
  const base = unionGtids(held.executed, held.retrieved);
  await sql.startApplier();
  if (!(await sql.waitExecuted(base, { deadlineMs: DEADLINE_MS, signal: NEVER })))
    throw new Error(
      `${next.name} does not apply its relay log: ${(await sql.observe()).applierError}`,
    );
  await sql.resetReplica();
  await sql.configureSource(1);
  await sql.allowWrites();
  return base;
}

async function rewindAndStart(
  server: ControlledMysqld,
  beyond: (content: GtidSet) => GtidSet,
  void_: GtidSet,
): Promise<{ readonly outcome: RewindOutcome; readonly notExact: string | null }> {
  const outcome = await server.rewind({ beyond, epoch: 1, reason: 'a trial' });
  if (outcome.kind === 'nothing') assert.ok(isEmptyGtids(void_));
  if (outcome.kind === 'refuse') return { outcome, notExact: null };
  try {
    let notExact: string | null = null;
    await server.start(NEVER, {
      onLoss: async (gone) => assert.fail(`its start lost ${gone.toString()}`),
      onUnsound: async (why) => {
        notExact = why;
      },
    });
    return { outcome, notExact };
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'REWIND_FAILED')
      return { outcome, notExact: error.message };
    throw error;
  }
}

export async function rollBackPrepared(connection: Connection): Promise<void> {
  const [rows] = await connection.query<RowDataPacket[]>('XA RECOVER CONVERT XID');
  for (const row of rows) {
    const data = String(row['data']).replace(/^0x/u, '');
    const at = Number(row['gtrid_length']) * 2;
    await connection.query(
      `XA ROLLBACK X'${data.slice(0, at)}',X'${data.slice(at)}',${Number(row['formatID'])}`,
    );
  }
}
