/** Volumes are put back to earlier snapshots in place (I11, I14). */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { newestOf } from '../../../../agent/src/ha/disk/two-slot-file.ts';
import {
  allMembers,
  type LocalMember,
  putBack,
  signalMember,
  snapshotVolume,
} from '../../../support/cluster/member-volumes.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { addressOf } from '../../../support/sites/site.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const fileOf = ({ local }: LocalMember, path: string) => join(local.dataDir, path);
const uuidOf = (member: LocalMember) => readFileSync(fileOf(member, 'mysql/auto.cnf'), 'utf8');
const read = (member: LocalMember, name: string) =>
  JSON.parse(newestOf(readFileSync(fileOf(member, `agent/${name}.json`))) ?? '');

function discardedLogs(member: LocalMember): number {
  const folder = fileOf(member, 'evidence');
  return existsSync(folder) ? readdirSync(folder).filter((it) => it.startsWith('raft-')).length : 0;
}

describe('a volume that goes back in time', () => {
  let demo: DemoCluster;
  let writer: SteadyWriter;
  const up = () => demo.ok('up', '--detach', '--timeout', '220s');
  const primary = async () => await demo.primary();
  const replica = async (n = 0) => await demo.member((await demo.replicas())[n]!);

  before(async () => {
    demo = new DemoCluster();
    await up();
    await demo.sql('CREATE TABLE app.steady (n INT PRIMARY KEY)');
    const login = await demo.login();
    writer = new SteadyWriter({ connect: () => connectMysql(login), pauseMs: 30, retryMs: 200 });
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  /** Writes until every member has stored a newer stamp of every other. */
  async function moveOn(): Promise<void> {
    await writer.writes(20);
    const [sinceMs, members] = [Date.now(), await allMembers(demo)];
    const stamps = () =>
      members.flatMap((it) => Object.values<object>(read(it, 'stamps')).flatMap(Object.values));
    await demo.eventually('newer stamps', () => stamps().filter((it) => it > sinceMs).length === 9);
    await ready();
  }

  async function ready(): Promise<void> {
    const isReady = async () => (await demo.status()).readyMembers === '3/3';
    await demo.eventually('all members are ready', isReady, 180_000);
  }

  async function restartOn(name: string, snapshot: string): Promise<void> {
    const member = await demo.member(name);
    signalMember(member, 'SIGSTOP');
    putBack(member, snapshot);
    signalMember(member, 'SIGKILL');
  }

  /** @returns a function that waits for the member to rejoin, and checks its rows */
  function expectRejoin(member: LocalMember) {
    const [logs, uuid] = [discardedLogs(member), uuidOf(member)];
    return async () => {
      await demo.eventually('the raft log is discarded', () => discardedLogs(member) > logs);
      const isWhole = () => read(member, 'member').amnesiaSinceEpoch === null;
      await demo.eventually('it is whole', isWhole, 180_000);
      await moveOn();
      assert.notEqual(uuidOf(member), uuid);
      assert.equal(discardedLogs(member), logs + 1);
      assert.equal(read(member, 'member').clonedSince, false, 'it needs no clone');
      const expected = [...writer.acknowledged];
      const login = { ...(await demo.login()), ...addressOf(member.local.mysqlAddress!) };
      await demo.eventually('it has every acknowledged row', async () => {
        const connection = await connectMysql(login);
        const [rows] = await connection.query('SELECT n FROM steady');
        connection.destroy();
        const stored = new Set((rows as { n: number }[]).map(({ n }) => n));
        return expected.every((n) => stored.has(n));
      });
    };
  }

  it('is not suspected after a crash, which keeps server_uuid', async () => {
    await moveOn();
    const member = await replica();
    const uuid = uuidOf(member);
    signalMember(member, 'SIGKILL');
    await moveOn();
    assert.equal(discardedLogs(member), 0);
    assert.equal(uuidOf(member), uuid);
  });

  it('rejoins if it was the primary, and receives its own transactions again', async () => {
    const member = await primary();
    const snapshot = await snapshotVolume(demo, member);
    const rejoined = expectRejoin(member);
    await moveOn();
    await restartOn(member.name, snapshot);
    await rejoined();
  });

  it('rejoins after two elections', async () => {
    const member = await replica();
    const snapshot = await snapshotVolume(demo, member);
    const rejoined = expectRejoin(member);
    for (let i = 0; i < 2; i += 1) {
      await moveOn();
      await demo.read('switchover', 'demo');
    }
    await moveOn();
    await restartOn(member.name, snapshot);
    await rejoined();
  });

  it('rejoins if only the raft log shows it', async () => {
    const [member, other] = [await replica(0), await replica(1)];
    const snapshot = await snapshotVolume(demo, member);
    const rejoined = expectRejoin(member);
    await moveOn();
    await demo.read('switchover', 'demo', '--to', other.name);
    await moveOn();
    signalMember(member, 'SIGSTOP');
    await cp(fileOf(member, 'agent/stamps.json'), join(snapshot, 'agent/stamps.json'));
    putBack(member, snapshot);
    signalMember(member, 'SIGKILL');
    await rejoined();
  });

  it('elects nobody while the writes that it has forgotten are only on the primary', async () => {
    const member = await replica(0);
    const snapshot = await snapshotVolume(demo, member);
    const rejoined = expectRejoin(member);
    await moveOn();
    const [source, behind] = [await primary(), await replica(1)];
    const { promise } = read(behind, 'member');
    signalMember(behind, 'SIGSTOP');
    await writer.writes(20);
    for (const it of [source, member]) signalMember(it, 'SIGSTOP');
    try {
      putBack(member, snapshot);
      for (const it of [member, behind]) signalMember(it, 'SIGKILL');
      await demo.eventually('the status says so', async () =>
        (await demo.status()).conditions?.some((it) => it.reason === 'VolumeWentBack'),
      );
      // Several election timeouts.
      await sleep(5_000);
      assert.equal(read(behind, 'member').promise, promise);
    } finally {
      signalMember(source, 'SIGCONT');
    }
    await rejoined();
  });

  it('continues from the latest volume, with new UUIDs, when all volumes go back, each to another moment', async () => {
    const members = await allMembers(demo);
    const snapshots: string[] = [];
    let expected: number[] = [];
    for (const member of members) {
      expected = [...writer.acknowledged];
      await moveOn();
      snapshots.push(await snapshotVolume(demo, member));
      await moveOn();
    }
    const uuids = members.map(uuidOf);
    await demo.ok('down');
    for (const [i, member] of members.entries()) putBack(member, snapshots[i]!);
    const starting = up();
    const printed = async () =>
      /separate .* --new-timeline/.exec((await demo.inProcess('status')).out);
    await demo.ok(...(await demo.eventually('a command is named', printed, 120_000))[0].split(' '));
    await starting;
    await moveOn();
    const stored = new Set((await demo.sql('SELECT n FROM steady')).split('\n').map(Number));
    assert.ok(expected.every((n) => stored.has(n)));
    for (const member of members) assert.ok(!uuids.includes(uuidOf(member)), member.name);
  });
});
