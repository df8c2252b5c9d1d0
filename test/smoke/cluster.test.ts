/** The real cluster of `npm test`: a client writes while the primary is killed and switched over. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { findRealMysqld } from '../support/mysqld-sandbox.ts';
import { DemoCluster } from '../support/radondb-command.ts';
import { steadyWriter } from '../support/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('a cluster of three members under a writing client', { skip }, () => {
  let demo: DemoCluster;
  let writer: Awaited<ReturnType<typeof steadyWriter>>;

  /** Waits for writes that are acknowledged after this call. */
  async function moreWrites() {
    writer.measure();
    let written = 0;
    await demo.eventually('50 more acknowledged writes', async () => {
      written += writer.measure().written;
      return written >= 50;
    });
  }

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '220s');
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('starts and accepts writes', async () => {
    await demo.whole();
    const login = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
    writer = await steadyWriter(login);
    await moreWrites();
  });

  it('fails over when the primary is killed, and the killed member rejoins', async () => {
    const { primary, epoch, members } = await demo.status();
    const { agentPid, mysqldPid } = members.find((member) => member.name === primary).local;
    process.kill(mysqldPid, 'SIGKILL');
    process.kill(agentPid, 'SIGKILL');
    await moreWrites();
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
    await moreWrites();
  });

  it('has every acknowledged row on every member', async () => {
    const { acknowledged } = await writer.stop();
    assert.ok(acknowledged.length >= 150);
    await demo.whole();
    const { members } = await demo.status();
    assert.equal(members.length, 3);
    const tables = [];
    for (const { name } of members) {
      const rows = await demo.sql('SELECT n FROM app.steady ORDER BY n', '--member', name);
      const present = new Set(rows.split('\n').map(Number));
      const lost = acknowledged.filter((n) => !present.has(n));
      assert.deepEqual(lost, [], `${name} lacks acknowledged rows`);
      tables.push(rows);
    }
    assert.equal(new Set(tables).size, 1, 'the members have different rows');
  });
});
