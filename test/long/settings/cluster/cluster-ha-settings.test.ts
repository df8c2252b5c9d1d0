/** `spec.ha` on real servers: what is written there is what members do, from the YAML to mysqld, and another value holds without a restart. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { RowDataPacket } from 'mysql2/promise';
import { readRecord } from '../../../../agent/src/ha/disk/member-file.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';

const CAREFUL = fileURLToPath(new URL('../../../support/cluster/ha-careful.yaml', import.meta.url));
const DELAY_SECONDS = 6;
const skip = await whyNoControlPlane();

describe('spec.ha', { skip }, () => {
  let demo: DemoCluster;
  let patch: (ha: object) => Promise<void>;

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s', '-f', CAREFUL);
    const { kubectl } = await findControlPlane();
    const target = {
      kubectlFile: kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    patch = async (ha) => {
      const args = ['patch', 'myc', 'demo', '--type=merge', '-p', JSON.stringify({ spec: { ha } })];
      const { code, stderr } = await runKubectl(target, args, { stdin: '', timeoutMs: 60_000 });
      assert.equal(code, 0, stderr);
    };
  });
  after(async () => await demo?.close());

  /** mysqld and agent stand still: to the others they are gone, and nothing starts them again. */
  const freeze = async (name: string): Promise<() => void> => {
    const { local } = await demo.member(name);
    const pids = [local.agentPid, local.mysqldPid ?? 0];
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    return () => {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    };
  };

  it('durability strict: every member syncs its relay log', async () => {
    const { user, password } = await demo.login();
    for (const { name, local } of (await demo.status()).members ?? []) {
      const [host = '', port] = String(local?.mysqlAddress).split(':');
      const connection = await connectMysql({ host, port: Number(port), user, password });
      const [rows] = await connection.query<RowDataPacket[]>('SELECT @@sync_relay_log AS every');
      connection.destroy();
      assert.equal(rows[0]?.['every'], 0, `the gate of ${name} syncs in place of mysqld`);
      const record = await readRecord(`${local.dataDir}/agent/member.json`);
      assert.equal(record.syncsRelayLog, true, name);
    }
  });

  it('failover.enabled: false brings back the same primary, and nobody else', async () => {
    const { primary = '', epoch = 0 } = await demo.statusWithPrimary();
    process.kill((await demo.member(primary)).local.mysqldPid ?? 0, 'SIGKILL');
    await demo.eventually('it is back', async () => {
      const now = await demo.status();
      return now.primary !== undefined && (now.epoch ?? 0) > epoch;
    });
    assert.equal((await demo.status()).primary, primary);
    await demo.whole();
  });

  it('set to true while the primary is gone, another member takes over, after failover.delay', async () => {
    const { primary = '', epoch = 0 } = await demo.status();
    const pids = ((await demo.status()).members ?? []).map(({ local }) => local?.mysqldPid);
    const thaw = await freeze(primary);
    try {
      await demo.eventually('writes stop', async () => (await demo.status()).primary === undefined);
      await demo.eventually('and it is said why', async () => {
        const found = (await demo.status()).conditions?.find(({ type }) => type === 'Available');
        return found?.status === 'False';
      });
      assert.equal((await demo.status()).epoch, epoch);
      await patch({ failover: { enabled: true, delay: `${DELAY_SECONDS}s` } });
      await demo.eventually('another one serves', async () => {
        const now = await demo.status();
        return now.primary !== undefined && now.primary !== primary;
      });
    } finally {
      thaw();
    }
    await demo.whole();
    const after_ = ((await demo.status()).members ?? []).map(({ local }) => local?.mysqldPid);
    assert.equal(after_.filter((pid) => pids.includes(pid)).length, 2, 'nobody else was restarted');
  });

  it('a voter whose whole volume is gone is replaced under its name, and counts again', async () => {
    const [name = ''] = await demo.replicas();
    const { local } = await demo.member(name);
    await freeze(name);
    for (const folder of ['raft', 'agent', 'mysql'])
      rmSync(join(local.dataDir, folder), { recursive: true, force: true });
    for (const pid of [local.mysqldPid ?? 0, local.agentPid]) process.kill(pid, 'SIGKILL');
    await demo.eventually(
      'redundant again',
      async () => {
        const { conditions, members } = await demo.status();
        const mysqldPid = members?.find((it) => it.name === name)?.local?.mysqldPid;
        const isNew = mysqldPid !== undefined && mysqldPid !== local.mysqldPid;
        return isNew && conditions?.find((it) => it.type === 'Redundant')?.status === 'True';
      },
      120_000,
    );
    await demo.whole();
  });

  it('failover.delay: nobody takes over before it is over', async () => {
    const { primary = '' } = await demo.status();
    const beganMs = performance.now();
    const thaw = await freeze(primary);
    try {
      await demo.eventually('another one serves', async () => {
        const now = await demo.status();
        return now.primary !== undefined && now.primary !== primary;
      });
      const tookMs = performance.now() - beganMs;
      assert.ok(tookMs >= DELAY_SECONDS * 1_000, `after ${tookMs} ms`);
    } finally {
      thaw();
    }
    await demo.whole();
  });
});
