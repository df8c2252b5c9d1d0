/** One cluster that has run some test files, and the access that the paths need. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LOCAL_STORE } from '@radondb/api';
import { agentPassword } from '../support/cluster/agent-login.ts';
import { declaredObjects } from '../support/cluster/declared-objects.ts';
import { connectMysql } from '../support/cluster/profile.ts';
import { addressOf, clusterOf, MigrationDemo } from '../support/migration/migration-demo.ts';
import { type Contents, type Login, readContents } from './contents.ts';

export const ADMINISTRATOR = { user: 'regression', password: 'Regression-1' };
const WAIT_MS = 1_200_000;
const TLS = { ssl: { rejectUnauthorized: false } };
const APPLIER_ERRORS = `SELECT LAST_ERROR_MESSAGE AS message
  FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER <> 0`;

export class Batch {
  readonly demo = new MigrationDemo();
  readonly config: Record<string, string>;

  constructor(config: Record<string, string>) {
    this.config = config;
  }

  async start(replicas: number, proveRecovery: boolean): Promise<void> {
    const { demo } = this;
    const backup = { store: LOCAL_STORE, automatic: false, proveRecovery };
    const spec = { replicas, mysql: { config: this.config }, backup, binlog: { endpoint: true } };
    await demo.begin(clusterOf('demo', spec));
    await demo.ready();
    const { user, password } = ADMINISTRATOR;
    const ready = await declaredObjects(demo).user(user, password, { administrator: true });
    assert.equal(ready.status, 'True', ready.message);
    await demo.ok('backup', 'create', 'demo', '--no-verify', '--name', 'before');
  }

  /** The command returns when the standby follows, which can be before the last member has restarted. */
  async pairStandby(): Promise<void> {
    await this.command('site', 'pair', 'demo', '--peer-site', 'west');
    const isDone = ({ type, status }) => /^(Ready|ConfigApplied)$/.test(type) && status === 'True';
    await this.demo.until('the rolling restart', (it) => it.conditions.filter(isDone).length === 2);
  }

  /** With the account of the member's agent. The default is the primary. */
  async loginOf(cluster = 'demo', member?: string): Promise<Login> {
    const { primary, members } = await this.demo.status(cluster);
    const { name, local } = members.find((it) => it.name === (member ?? primary ?? it.name));
    return { ...addressOf(local), user: 'radondb_agent', password: agentPassword(this.demo, name) };
  }

  async query(login: Login, sql: string) {
    const session = (await connectMysql({ ...login, ...TLS })).on('error', () => {});
    return (await session.query(sql).finally(() => session.destroy()))[0];
  }

  async privileged(sql: string) {
    return await this.query(await this.loginOf(), sql);
  }

  /** @throws if its applier has stopped */
  async caughtUp(login: Login, source?: Login): Promise<void> {
    const [{ gtids }] = await this.query(
      source ?? (await this.loginOf()),
      'SELECT @@gtid_executed AS gtids',
    );
    const hasAll = async () => {
      const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 1) AS late`;
      if ((await this.query(login, wait))[0].late === 0) return true;
      const errors = await this.query(login, APPLIER_ERRORS);
      // The agent itself gets an applier past this error.
      const stop = errors.find(({ message }) => !/error code=3836|3836/.test(message));
      if (stop !== undefined) throw new Error(`Replication has stopped: ${stop.message}`);
      return false;
    };
    await this.wait('a replica has caught up', hasAll);
  }

  wait(what: string, look: () => Promise<unknown>) {
    return this.demo.eventually(what, look, { withinMs: WAIT_MS, everyMs: 300 });
  }

  async contents(cluster = 'demo', member?: string): Promise<Contents> {
    const ignored = [ADMINISTRATOR.user, 'app', 'migrator'];
    return await readContents(await this.loginOf(cluster, member), ignored);
  }

  /** Runs a command in this process, where it has no time limit. @returns all that it printed */
  async command(...args: string[]): Promise<string> {
    const { code, out, err } = await this.demo.inProcess(...args);
    assert.equal(code, 0, `radondb ${args.join(' ')}: ${out.slice(-3_000)}${err.slice(-3_000)}`);
    return out + err;
  }

  async file(name: string, content: object): Promise<string> {
    const path = join(this.demo.folder, name);
    await writeFile(path, JSON.stringify(content));
    return path;
  }
}
