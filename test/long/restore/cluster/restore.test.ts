/** In-place restores with undo, and restores of a deleted cluster, on a local cluster of three. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, RESTORES } from '@radondb/kube/resources';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const IDS = 'SELECT GROUP_CONCAT(id ORDER BY id) FROM t';

describe('radondb restore', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, gtid] = Array.of();
  const api = (work) =>
    withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
      work(it.client, it.call),
    );
  const restores = () => api(async (client, call) => (await client.list(RESTORES, {}, call)).items);
  const timeline = async () =>
    (await api((client, call) => client.get(MYSQL_CLUSTERS, named('demo'), call))).status.clusterId;
  const named = (name) => ({ namespace: 'default', name });
  const hasUndoCopy = async (member) =>
    existsSync(join((await demo.member(member)).local.dataDir, 'mysql.undo'));

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 3 });
    await declaredObjects(demo).user('leaver', 'Test-pw-12345');
    await demo.sql(
      'INSERT INTO t VALUES (2); DROP TABLE t; CREATE TABLE later (id INT PRIMARY KEY)',
    );
    ({ gtid } = await findArchived(demo, 'DROP TABLE'));
  });
  after(() => demo?.close());

  it('restores in place although the agent is killed midway, and keeps an undo copy', async () => {
    const first = await timeline();
    await declaredObjects(demo).deleteUser('leaver');
    const restoring = demo.run('restore', 'demo', '--in-place', '--before-gtid', gtid, '--yes');
    await demo.sql('INSERT INTO later VALUES (7)');
    await demo.eventually('progress', async () => (await restores())[0]?.status?.progress);
    const [{ status }] = await restores();
    process.kill((await demo.member(status.member)).local.agentPid, 'SIGKILL');
    const { code, out, err } = await restoring;
    assert.equal(code, 0, out + err);
    assert.match(out, /are locked: 'leaver'@'%'/);
    await demo.whole();
    assert.equal(await demo.sql(`${IDS}; SHOW TABLES`), '1,2\nt');
    assert.equal(await demo.sql(IDS, '--replica'), '1,2');
    assert.equal(await timeline(), `${first}.1`);
    assert.ok(await hasUndoCopy(status.member));
  });

  it('returns to the previous data with every write, on a new timeline (B3)', async () => {
    const second = await timeline();
    assert.match(await demo.ok('restore', 'demo', '--undo', '--yes'), /from before the restore/);
    await demo.whole();
    assert.equal(await demo.sql('SELECT id FROM later; SHOW TABLES', '--replica'), '7\nlater');
    assert.equal(await timeline(), second.replace(/1$/, '2'));
    assert.equal(await hasUndoCopy((await restores())[0].status.member), false);
  });

  it('does not run a Restore that is applied again (B9)', async () => {
    const [{ apiVersion, kind, spec }] = await restores();
    const again = {
      apiVersion,
      kind,
      metadata: named('again'),
      spec: { ...spec, outcome: 'Pending' },
    };
    await api((client, call) => client.create(RESTORES, again, { ...call, fieldManager: 'test' }));
    await demo.eventually('the refusal', async () => {
      const { status } = await api((client, call) => client.get(RESTORES, named('again'), call));
      return status?.conditions?.[0].reason === 'TimelineChanged';
    });
  });

  it('restores a deleted cluster, whose table can then be copied', async () => {
    const { members } = await demo.status();
    await api((client, call) => client.delete(MYSQL_CLUSTERS, named('demo'), call));
    await demo.eventually('the members to stop', async () =>
      members.every(({ local }) => !existsSync(`/proc/${local.agentPid}`)),
    );
    await demo.ok('restore', 'demo', '--into', 'rescue', '--replicas', '1', '--before-gtid', gtid);
    const file = join(demo.folder, 't.sql');
    await writeFile(file, await demo.ok('dump', 'rescue', 'app.t'));
    const sql = (text) => demo.ok('mysql', 'rescue', '--', '--skip-column-names', '-e', text);
    await sql('DROP TABLE t');
    await demo.ok('import', 'rescue', file);
    assert.equal(await sql(IDS), '1,2\n');
  });
});
