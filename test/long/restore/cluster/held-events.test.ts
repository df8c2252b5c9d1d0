/** An event that purges old rows must not purge them in the copy that was made to rescue them. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { findArchived, startWithBackup, withApi } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const DEFINITION = 'SELECT STATUS, STARTS, EVENT_DEFINITION FROM information_schema.EVENTS';

describe('scheduled events after restore --into', {
  skip: 'reason' in found && found.reason,
}, () => {
  let demo: DemoCluster;
  const sql = (name, text) => demo.ok('mysql', name, '--', '--skip-column-names', '-e', text);
  const held = async (name) =>
    (await demo.status(name)).conditions.find(({ type }) => type === 'EventsHeld');
  const patch = (name, value) =>
    withApi(demo, (client, call) =>
      client.patch(MYSQL_CLUSTERS, { namespace: 'default', name }, { type: 'merge', value }, call),
    );
  const isPurged = (name) =>
    demo.eventually(
      `the event has run in ${name}`,
      async () => (await sql(name, 'SELECT COUNT(*) FROM t')) === '0\n',
      { retry: true },
    );

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1 });
    // The event spares the original, so that the end of the archive has the row.
    const uuid = (await sql('demo', 'SELECT @@server_uuid')).trim();
    await demo.sql(
      `CREATE EVENT sweep ON SCHEDULE EVERY 1 SECOND DO DELETE FROM t WHERE @@server_uuid <> '${uuid}'`,
    );
    await findArchived(demo, 'sweep');
  });
  after(() => demo?.close());

  it('are held unchanged until the printed command releases them', async () => {
    const out = await demo.ok('restore', 'demo', '--into', 'copy', '--no-backup');
    assert.equal(await sql('copy', 'SELECT @@event_scheduler, id FROM t'), 'DISABLED\t1\n');
    await demo.eventually('the status shows the hold', () => held('copy'));
    assert.match((await held('copy')).message, /app\.sweep/);
    assert.match((await demo.run('status', 'copy')).out, /Scheduled events are held/);
    assert.equal(await sql('copy', DEFINITION), await sql('demo', DEFINITION));

    const [, release] = /kubectl patch myc copy.* --type merge -p '(.*)'/.exec(out) ?? [];
    await patch('copy', JSON.parse(release));
    await isPurged('copy');
    await demo.eventually('the hold is gone', async () => (await held('copy')) === undefined);
    await patch('copy', { spec: { replicas: 0 } });
  });

  it('run with --run-events', async () => {
    const out = await demo.ok('restore', 'demo', '--into', 'live', '--no-backup', '--run-events');
    assert.doesNotMatch(out, /kubectl patch/);
    await isPurged('live');
    assert.equal(await held('live'), undefined);
  });
});
