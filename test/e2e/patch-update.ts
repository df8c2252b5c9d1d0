/** A cluster with the default image of the last release takes the current one, under writes. */
import assert from 'node:assert/strict';
import { MYSQL_IMAGE, RELEASED_MYSQL_IMAGES, updatedMysqlImage } from '../nodes/images.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { runOnNodes, until } from './production-sample.ts';
import { say } from './progress.ts';

const VERSION = MYSQL_IMAGE.split(':')[1];

await runOnNodes({ nodes: 1, withinMs: 1_200_000 }, async (shop) => {
  await shop.nodes.importImages(await updatedMysqlImage());
  const maintenance = { schedule: '0 0 29 2 *', duration: '1m' };
  await shop.create({ mysql: { image: RELEASED_MYSQL_IMAGES.at(-1) }, maintenance });
  for (const type of ['Ready', 'UpdateAvailable']) await shop.condition(type);
  const advice = `Set spec.mysql.image to ${MYSQL_IMAGE}`;
  for (const command of [['doctor'], ['status', 'shop']])
    assert.ok((await shop.radondb(...command)).includes(advice), command[0]);
  const login = await shop.login('shop-any');
  await shop.sql(login, 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  const writer = new SteadyWriter({ connect: () => createConnection(login), pauseMs: 50 });
  const pods = await shop.pods();

  await shop.patch({ maintenance: { autoUpdate: true } });
  say((await shop.condition('MaintenancePending')).message);
  assert.deepEqual(await shop.pods(), pods);
  say(await shop.radondb('maintenance', 'run', 'shop', '--timeout', '600s'));
  await until(`every member reports ${VERSION}`, async () => {
    const { members, conditions } = await shop.status();
    const isBehind = conditions.some(({ type }) => type === 'UpdateAvailable');
    return !isBehind && members.every(({ version }) => version.startsWith(VERSION));
  });
  assert.equal((await shop.status()).maintenance.image, MYSQL_IMAGE);

  await shop.patch({ maintenance: { autoUpdate: false } });
  await shop.condition('MaintenancePending');
  say(await shop.radondb('maintenance', 'run', 'shop', '--timeout', '600s'));
  say((await shop.condition('UpdateAvailable')).message);
  await writer.writes(10);
  await writer.stop();
  writer.assertStored(await shop.sql(login, 'SELECT n FROM steady'));
});
