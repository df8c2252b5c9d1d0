/** U7 with real servers: MySQL 8.4 is killed during the shutdown that precedes its upgrade. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { mysqldLayout } from '../../../../agent/src/ha/mysqld/layout.ts';
import {
  withoutBothSeries as skip,
  startOnOldSeries,
} from '../../../support/cluster/upgraded-demo.ts';
import { holdShutdown } from '../../../support/faults/slow-shutdown.ts';

const pod = { terminationGracePeriodSeconds: 30 };

/** The series that has run the last crash recovery. */
async function recoveredBy({ dataDir }: { readonly dataDir: string }): Promise<string | undefined> {
  const starts = (await readFile(mysqldLayout(dataDir).log, 'utf8')).split(
    /(?=\(mysqld \S+\) starting as)/,
  );
  return starts
    .findLast((it) => /Starting XA crash recovery|not shutdown normally/.test(it))
    ?.match(/\d+\.\d+/)[0];
}

test('a crashed replica returns to 8.4 first, and a crashed former primary is cloned', {
  skip,
}, async (t) => {
  const { demo, patch, until, allRun, checkWrites } = await startOnOldSeries(t, {}, { pod });
  const primary = await demo.member((await allRun('8.4')).primary);
  const replica = await demo.member((await demo.replicas()).at(-1));
  await patch({ mysql: { version: '9.7', image: null } });
  assert.equal(await holdShutdown(replica.local, 60_000), 'killed');
  await until('the return to 8.4', (it) => it.upgrade.cloning?.version === '8.4');
  assert.equal(await holdShutdown(primary.local, 60_000), 'killed');
  await until('the clone', (it) => it.members.some(({ state }) => state === 'cloning'));
  await allRun('9.7');
  assert.equal(await recoveredBy(replica.local), '8.4');
  await checkWrites();
});

test('a crashed single member returns to 8.4 first', { skip }, async (t) => {
  const { demo, patch, until, checkWrites } = await startOnOldSeries(t, {}, { pod, replicas: 1 });
  const { local } = await demo.member('demo-0');
  await patch({ mysql: { version: '9.7', image: null } });
  assert.equal(await holdShutdown(local, 60_000), 'killed');
  await until('the upgrade', (it) => it.mysqlVersion === '9.7' && it.upgrade === undefined);
  assert.equal(await recoveredBy(local), '8.4');
  await checkWrites();
});
