/**
 * A primary whose disk loses power. Its oracle is a fresh server that never crashes, and on which
 * mysqlbinlog replays the surviving transactions from copies made before each crash. Only one mysqld
 * runs at a time.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  type GtidSet,
  singleGtid,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import type { MysqlInstallation } from '@radondb/binaries';
import { BINLOG_INDEX, scanBinlog } from '@radondb/mysql/binlog';
import type { Connection } from 'mysql2/promise';
import { type RewindStage, rewindBinlog } from '../../agent/src/ha/mysqld/files/rewind.ts';
import { StartMarker } from '../../agent/src/ha/mysqld/files/start-marker.ts';
import { type MysqldLayout, mysqldLayout } from '../../agent/src/ha/mysqld/layout.ts';
import type { ControlledMysqld } from '../../agent/src/ha/ports.ts';
import type { Random } from '../checker/random.ts';
import { VolatileDisk } from '../support/faults/volatile-disk.ts';
import {
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';
import { adminOf, statusOf } from '../support/mysql/statement.ts';
import { waiting } from '../support/wait.ts';
import { differences, everythingOf } from './everything.ts';
import { rollBackPrepared } from './pair.ts';
import { SCHEMA, writeUntilCut } from './writer.ts';

const DEADLINE_MS = 120_000;
const eventually = waiting({ withinMs: DEADLINE_MS, everyMs: 2 });

export interface Load {
  readonly random: Random;
  readonly kinds: readonly string[];
  /** Assignments for SET GLOBAL on the primary. */
  readonly settings?: readonly string[];
  /** No commit waits, so the crash hits any stage of a commit and leaves nothing void. */
  readonly hasNoTail?: boolean;
  /** Only mysqld dies, and its unsynced data stays in the page cache. */
  readonly keepsPower?: boolean;
}

interface State {
  readonly label: string;
  readonly base: GtidSet;
  readonly binlogs: readonly string[];
  readonly lines: readonly string[];
}

export class VolatilePrimary {
  server!: ControlledMysqld;
  layout!: MysqldLayout;
  /** What a start has reported, which an agent would store. */
  unsound: string | null = null;
  #sandbox!: MysqldSandbox;
  #disk!: VolatileDisk;
  #primary!: SandboxMember;
  #installation!: MysqlInstallation;
  /** The files that were written between the last promotion and the crash. */
  #binlogs: readonly string[] = [];
  readonly #states: State[] = [];
  #base: GtidSet = EMPTY_GTIDS;
  #crashes = 0;

  readonly beyond = (content: GtidSet): GtidSet => subtractGtids(content, this.#base);

  async open(installation: MysqlInstallation): Promise<void> {
    this.#sandbox = await openMysqldSandbox(installation);
    const { directory } = this.#sandbox;
    this.layout = mysqldLayout(join(directory, 'primary'));
    this.#disk = new VolatileDisk(this.layout.root, directory);
    this.#installation = installation;
    this.#primary = await this.#sandbox.running('primary');
    this.server = this.#primary.server;
    // The sandbox copies its template without a sync.
    execFileSync('sync', ['--file-system', this.layout.root]);
  }

  async close(): Promise<void> {
    await this.server?.kill();
    this.#disk?.close();
    await this.#sandbox?.close();
  }

  async start(): Promise<void> {
    await this.server.start(NEVER, {
      onLoss: async (gone) => assert.fail(`the start lost ${gone.toString()}`),
      onUnsound: async (why) => {
        this.unsound = why;
      },
    });
  }

  /** Returns the void transactions in the binlog. */
  async crashUnderLoad(load: Load): Promise<GtidSet> {
    const { random, kinds } = load;
    const { sql } = this.server;
    const earlierFiles = this.#binlogNames().length - 1;
    const admin = await this.#promote(load.settings ?? []);
    const executed = async (): Promise<GtidSet> => (await sql.content()).executed;
    const connections = await Promise.all(
      Array.from({ length: random.integer(4, 12) }, () => adminOf(this.#sandbox, this.#primary)),
    );
    const commits = countGtids(await executed()) + random.integer(5, 80);
    this.#crashes += 1;
    const prefix = `c${this.#crashes}`;
    const writing = connections.map((connection, writer) =>
      writeUntilCut(connection, { random: random.fork(`writer ${writer}`), writer, prefix, kinds }),
    );
    await eventually('writes commit', async () => countGtids(await executed()) >= commits);
    if (!load.hasNoTail) {
      // There is no replica, so every commit waits from here on.
      await sql.configureSource(1);
      await eventually(
        'a commit waits',
        async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) !== '0',
      );
      await delay(random.pick([0, 0, 3, 20]));
    }
    this.#base = await executed();
    const { pid } = this.server;
    this.server.pauseProcess();
    await eventually('every thread has stopped', () =>
      readdirSync(`/proc/${pid}/task`).every((task) =>
        /\) T /u.test(readFileSync(`/proc/${pid}/task/${task}/stat`, 'utf8')),
      ),
    );
    const copies = mkdtempSync(join(this.#sandbox.directory, 'binlogs-'));
    const names = this.#binlogNames().slice(earlierFiles);
    for (const name of names) copyFileSync(join(this.layout.data, name), join(copies, name));
    this.#binlogs = names
      .map((name) => join(copies, name))
      .filter((file) => statSync(file).size > 4);
    if (load.keepsPower) await this.server.kill();
    else await this.losePower();
    await Promise.all(writing);
    for (const connection of [admin, ...connections]) connection.destroy();
    const tail: GtidSet[] = [];
    await scanBinlog(this.layout.data, BINLOG_INDEX, ({ gtid }) => {
      if (!containsGtids(this.#base, singleGtid(gtid))) tail.push(singleGtid(gtid));
    });
    const { binlog } = await this.server.scan();
    // The next primary can have received transactions that are still prepared here.
    const received = random.pick([0, Math.floor(random.next() * tail.length)]);
    this.#base = unionGtids(this.#base, ...(load.hasNoTail ? [binlog] : tail.slice(0, received)));
    return this.beyond(binlog);
  }

  /** @param interrupted work of the agent, which must end before the disk returns */
  async losePower(interrupted?: Promise<unknown>): Promise<void> {
    const { pid } = this.server;
    this.#disk.losePower(pid === null ? [] : [pid]);
    await this.server.kill();
    await interrupted;
    await this.#disk.reboot();
    this.server = this.#primary.again();
  }

  /** The power fails `afterMs` after the stage, or after the decision if there is nothing to cut. */
  async losePowerInRewind(stage: RewindStage, afterMs: number): Promise<void> {
    const reached = Promise.withResolvers<void>();
    const rewinding = rewindBinlog(this.layout, new StartMarker(this.layout.startsFile), {
      beyond: this.beyond,
      epoch: 1,
      reason: 'a power loss',
      onStage: (now) => now === stage && reached.resolve(),
    });
    await Promise.race([reached.promise, rewinding]);
    if (afterMs > 0) await delay(afterMs);
    await this.losePower(rewinding.catch(() => {}));
  }

  /** The power fails `afterMs` after mysqld has logged `line`. */
  async losePowerInStart(line: RegExp, afterMs = 0): Promise<void> {
    const { log } = this.layout;
    const from = statSync(log).size;
    let hasEnded = false;
    const starting = Promise.allSettled([this.start()]).then(() => (hasEnded = true));
    await eventually(
      `mysqld logs ${line}`,
      () => hasEnded || line.test(readFileSync(log).toString('utf8', from)),
    );
    if (afterMs > 0) await delay(afterMs);
    await this.losePower(starting);
  }

  /** Notes the rows, definitions, accounts, prepared transactions and GTIDs after a crash. */
  async noteState(label: string): Promise<void> {
    const connection = await adminOf(this.#sandbox, this.#primary);
    const lines = await everythingOf(connection).finally(() => connection.destroy());
    this.#states.push({ label, base: this.#base, binlogs: this.#binlogs, lines });
  }

  /** Ends the primary, and compares each noted state with the oracle. */
  async differences(): Promise<readonly string[]> {
    await this.server.kill();
    if (this.#states.length === 0) return [];
    const oracle = await this.#sandbox.running('oracle');
    await oracle.server.sql.allowWrites();
    const connection = await adminOf(this.#sandbox, oracle);
    await connection.query('SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0');
    const { user, password } = this.#sandbox.credentials.agent;
    const { host, port } = oracle.config.listen.admin;
    const { mysql, mysqlbinlog } = this.#installation;
    const found: string[] = [];
    for (const { label, base, binlogs, lines } of this.#states) {
      // It fails at an event that was being written. Anything else that it omits is a difference.
      const { stdout } = spawnSync(
        mysqlbinlog.file,
        [...mysqlbinlog.args, '--no-defaults', `--include-gtids=${base.toString()}`, ...binlogs],
        { maxBuffer: 2 ** 30 },
      );
      const replay = spawnSync(
        mysql.file,
        [
          ...mysql.args,
          '--no-defaults',
          '--binary-mode',
          '--skip-comments',
          `-h${host}`,
          `-P${port}`,
          `-u${user}`,
        ],
        { input: stdout, env: { ...process.env, MYSQL_PWD: password } },
      );
      if (replay.status !== 0) {
        const at = Number(/at line (\d+)/u.exec(String(replay.stderr))?.[1]);
        assert.fail(
          [
            label,
            replay.stderr,
            ...String(stdout)
              .split('\n')
              .slice(at - 12, at + 8),
          ].join('\n'),
        );
      }
      found.push(
        ...differences(lines, await everythingOf(connection)).map((it) => `${label}: ${it}`),
      );
    }
    connection.destroy();
    return found;
  }

  #binlogNames(): readonly string[] {
    return readdirSync(this.layout.data)
      .filter((name) => /^binlog\.\d+$/u.test(name))
      .sort();
  }

  async #promote(settings: readonly string[]): Promise<Connection> {
    await this.server.sql.allowWrites();
    const admin = await adminOf(this.#sandbox, this.#primary);
    await rollBackPrepared(admin);
    for (const statement of this.#crashes === 0
      ? SCHEMA
      : ['DELETE FROM trial.t WHERE LENGTH(v) > 10000'])
      await admin.query(statement);
    // A power loss destroys a MyISAM table with or without a rewind.
    await admin.query('DROP TABLE IF EXISTS trial.m');
    // Prepared XA transactions keep their locks, and would block every writer.
    for (const setting of ['innodb_lock_wait_timeout = 1', 'lock_wait_timeout = 1', ...settings])
      await admin.query(`SET GLOBAL ${setting}`);
    return admin;
  }
}
