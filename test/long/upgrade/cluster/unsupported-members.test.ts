/** The current operator takes over members that are older than the previous release. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { FIFTH_RELEASE, releasedRoot, SIXTH_RELEASE } from '../../../compatibility/released.ts';
import { CLUSTER, CORE, OURS, releasedCluster } from '../../../compatibility/released-cluster.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const skip = (await findRealMysqld()).reason ?? false;
const apiVersion = 'radondb.com/v1';
const GUEST = `${OURS}/mysqlusers/guest`;
/** Release 0.4.0 needed a restart for this setting, so it is in the revisions of its pods. */
const config = { innodb_old_blocks_pct: 40 };

for (const [release, commit] of Object.entries({ '0.4.0': FIFTH_RELEASE, '0.5.0': SIXTH_RELEASE }))
  test(`members of ${release} are reported, and restart only on request`, { skip }, async (t) => {
    const demo = new DemoCluster();
    t.after(() => demo.close());
    const cluster = releasedCluster(demo);
    const reaches = (path: string, type: string, expected: string) =>
      demo.eventually(
        `${type} of ${path} is ${expected}`,
        async () => (await cluster.conditionOf(path, type)) === expected,
      );
    const file = join(demo.folder, 'demo.json');
    const head = { apiVersion, kind: 'MysqlCluster', metadata: { name: 'demo' } };
    await writeFile(file, JSON.stringify({ ...head, spec: { mysql: { config } } }));
    cluster.use(await releasedRoot(commit));
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    const login = await demo.login();
    const [metadata, password] = [{ name: 'guest' }, randomUUID()];
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password } };
    await cluster.api('POST', `${CORE}/secrets`, secret);
    const spec = { clusterRef: { name: 'demo' }, passwordSecretRef: metadata };
    await cluster.api('POST', `${OURS}/mysqlusers`, {
      apiVersion,
      kind: 'MysqlUser',
      metadata,
      spec,
    });
    await reaches(GUEST, 'Ready', 'True InForce');
    const logIn = async () =>
      (await connectMysql({ ...login, user: 'guest', password, database: undefined })).end();
    const writer = await steadyWriter(login);
    t.after(() => writer.close());
    const earlier = await cluster.agents();

    await cluster.upgradeOperator();
    await reaches(CLUSTER, 'ConfigApplied', 'False AgentTooOld');
    for (const command of ['status', 'doctor']) {
      const { out } = await demo.run(command);
      const remedies = out.match(/demo-0, demo-1, demo-2 is older .* radondb restart demo/g);
      assert.equal(remedies?.length, 1, out);
    }
    await logIn();

    // A member that restarts by itself reads the new cluster.json with its old agent.
    await cluster.change({ mysql: { config: { back_log: 99 } } });
    await reaches(CLUSTER, 'PendingRestart', 'False AllCurrent');
    const crashed = earlier.find(({ role }) => role === 'replica');
    await cluster.crash(crashed);
    await reaches(CLUSTER, 'Ready', 'True AllMembersReady');

    await cluster.api('PATCH', GUEST, { spec: { expiresAt: '2100-01-01T00:00:00Z' } });
    await reaches(GUEST, 'Ready', 'False AgentTooOld');
    await assert.rejects(logIn(), /Account is locked/);
    await writer.writes(250);
    const others = (all) => all.filter(({ member }) => member !== crashed.member);
    assert.deepEqual(others(await cluster.agents()), others(earlier));

    await cluster.installAgent();
    await cluster.restart();
    await reaches(CLUSTER, 'ConfigApplied', 'True AllCurrent');
    await reaches(GUEST, 'Ready', 'True InForce');
    await logIn();
    assert.equal(await demo.sql('SELECT CONCAT(@@back_log, @@innodb_old_blocks_pct)'), '9940');
    await writer.writes(50);
    await cluster.assertNothingLost(writer);
  });
