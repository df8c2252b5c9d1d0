/** Replicas warm their buffer pools, on a real cluster with slow disks. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { hasCompiler } from '../../../chaos/interposer.ts';
import { createFilled, startSlowReadCluster } from '../../../support/cluster/slow-read-cluster.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';

const skip = (await whyNoControlPlane()) || (!hasCompiler() && 'no C compiler');
const RATIO = 'radondb_buffer_pool_warm_ratio';
const PAGES = 'radondb_buffer_pool_warming_pages_total';

describe('a replica that restarts with a cold buffer pool', { skip }, () => {
  const cleanUps = [];
  let cluster: Awaited<ReturnType<typeof startSlowReadCluster>>;
  let target: string;
  before(async () => {
    cluster = await startSlowReadCluster(cleanUps);
    await cluster.query(createFilled('hot', 100_000));
    await cluster.query(createFilled('doomed', 20_000));
    await cluster.demo.whole();
    [target] = await cluster.demo.replicas();
    await cluster.restartCold(target, 10);
  });
  after(async () => {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  });

  it('reports that it is warming, and applies DDL to the tables that it reads', async () => {
    const { demo, member, metric, query } = cluster;
    await demo.eventually('warming', async () => (await metric(target, PAGES)) > 0);
    for (const statement of [
      'ALTER TABLE hot ADD a INT, ALGORITHM = INSTANT',
      'ALTER TABLE doomed RENAME COLUMN id TO other',
      'RENAME TABLE hot TO moved',
      'DROP TABLE doomed',
      'RENAME TABLE moved TO hot',
    ]) {
      await query(statement);
      await demo.whole();
    }
    assert.equal((await member(target)).warming, true);
    assert.ok((await metric(target, RATIO)) < 0.9);
    assert.match(await demo.ok('status', 'demo'), RegExp(`pool of ${target}: \\d+% warm, warming`));
  });

  it('is waited for by a switchover, and then serves from memory', async (t) => {
    const { demo, status, limitReads, pagesRead, query } = cluster;
    const { primary } = await status();
    const switching = demo.run('switchover', 'demo', '--to', target, '--timeout', '2m');
    await demo.eventually('the wait', async () =>
      (await status()).operations?.some(({ waitsUntil }) => waitsUntil !== undefined),
    );
    assert.equal((await status()).primary, primary);
    await limitReads(target, 0);
    const { code, out, err } = await switching;
    assert.equal(code, 0, out + err);
    assert.match(err, /Waiting until .* the buffer pool of demo-\d \(\d+% warm\) is still being/);
    const start = await pagesRead(target);
    await query('SELECT SUM(LENGTH(pad)) FROM hot');
    const pages = (await pagesRead(target)) - start;
    t.diagnostic(`${pages} of 1,500 pages came from disk, after ${start} before the switchover`);
    assert.ok(start > 1_300 && pages < 200, `${start} pages before, ${pages} after`);
    assert.equal(
      (await status()).conditions.find(({ type }) => type === 'TaskFailing'),
      undefined,
    );
  });

  it('stops reporting when warming is switched off, without a restart', async () => {
    const { demo, status, metric, setWarming } = cluster;
    const [replica] = await demo.replicas();
    await demo.eventually('warm', async () => (await metric(replica, RATIO)) >= 0.9);
    const pids = async () => (await status()).members.map(({ local }) => local.mysqldPid);
    const before = await pids();
    await setWarming(false);
    await demo.eventually('no metric', async () => (await metric(replica, RATIO)) === undefined);
    await demo.eventually('no status', async () =>
      (await status()).members.every(({ warmPercent }) => warmPercent === undefined),
    );
    assert.deepEqual(await pids(), before);
  });
});
