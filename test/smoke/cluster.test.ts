/** The real cluster of `npm test`: a client writes while the primary is killed and switched over. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connectMysql } from '../support/cluster/profile.ts';
import { DemoCluster } from '../support/cluster/radondb-command.ts';
import { unexcusedWarnings, watchStarvation } from '../support/cluster/starvation.ts';
import { findRealMysqld } from '../support/mysql/mysqld-sandbox.ts';
import { type Login, type SteadyWriter, steadyWriter } from '../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('a cluster of three members under a writing client', { skip }, () => {
  let demo: DemoCluster;
  let starvation: ReturnType<typeof watchStarvation>;
  let login: Login;
  let writer: SteadyWriter;

  /** Of the agents, mysqld, the local runtime, and the control plane with controller and webhook. */
  async function logs() {
    let lines = await demo.ok('logs', 'demo', '--since', '1h', '-o', 'json');
    for (const name of ['box.log', 'control-plane.log'])
      lines += await readFile(join(demo.data, 'logs', name), 'utf8');
    return lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  }

  before(async () => {
    demo = new DemoCluster();
    starvation = watchStarvation(demo.data);
    await demo.ok('up', '--detach', '--timeout', '220s');
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('starts and accepts writes', async () => {
    await demo.whole();
    const { spec } = JSON.parse(await demo.read('status', 'demo', '-o', 'json'));
    assert.partialDeepStrictEqual(spec, demo.profile.spec());
    login = await demo.login();
    writer = await steadyWriter(login);
    await writer.writes(50);
  });

  it('has strict durability and native foreign keys', async () => {
    const sql = "SELECT @@sync_relay_log; SHOW VARIABLES LIKE 'innodb_native_foreign_keys'";
    // The relay log gate syncs in place of mysqld. 8.4 has only native foreign keys.
    assert.match(await demo.sql(sql, '--replica'), /^0(\n\w+\tON)?$/);
  });

  it('has logged no warning', async () => {
    const records = await logs();
    for (const expected of ['agent started', 'ready for connections', 'controller started'])
      assert.ok(
        records.some(({ msg }) => msg.includes(expected)),
        expected,
      );
    // An overloaded test machine stalls the agents, and their missed deadlines are true reports.
    starvation.stop();
    const warnings = unexcusedWarnings(records, starvation.waits);
    assert.deepEqual(warnings, [], JSON.stringify(warnings));
  });

  it('fails over when the primary is killed, and the killed member rejoins', async () => {
    // On an overloaded machine, the primary can be without its lease for a moment.
    const { primary, epoch, members } = await demo.eventually('a primary', async () => {
      const status = await demo.status();
      return status.members.some((member) => member.name === status.primary) && status;
    });
    const { agentPid, mysqldPid } = members.find((member) => member.name === primary).local;
    process.kill(mysqldPid, 'SIGKILL');
    process.kill(agentPid, 'SIGKILL');
    await writer.writes(50);
    await demo.eventually(
      'a new epoch with three ready members',
      async () => {
        const status = await demo.status();
        const { local } = status.members.find((member) => member.name === primary);
        const isRestarted = local?.mysqldPid !== undefined && local.mysqldPid !== mysqldPid;
        return status.epoch > epoch && isRestarted && status.readyMembers === '3/3';
      },
      180_000,
    );
  });

  it('switches over to another member', async () => {
    const { primary } = await demo.status();
    await demo.ok('switchover', 'demo');
    assert.notEqual((await demo.status()).primary, primary);
    await writer.writes(50);
  });

  it('logs no stack trace for a member that was down, or for a refused switchover', async () => {
    const { code, err } = await demo.run('switchover', 'demo', '--to', 'demo-7');
    assert.notEqual(code, 0);
    assert.match(err, /demo-7/);
    const traces = (await logs()).filter((it) => /\\n +at /.test(JSON.stringify(it)));
    assert.deepEqual(traces, []);
  });

  it('has every acknowledged row on every member', async () => {
    const { acknowledged } = await writer.stop();
    assert.ok(acknowledged.length >= 150);
    await demo.whole();
    const { members } = await demo.status();
    assert.equal(members.length, 3);
    const tables = [];
    for (const { name, local } of members) {
      const { user, password, database } = login;
      const uri = `mysql://${local.mysqlAddress}`;
      const connection = await connectMysql({ uri, user, password, database });
      const [rows] = await connection
        .query('SELECT n FROM steady ORDER BY n')
        .finally(() => connection.destroy());
      writer.assertStored(rows, name);
      tables.push(rows.map(({ n }) => n).join());
    }
    assert.equal(new Set(tables).size, 1, 'the members have different rows');
  });
});
