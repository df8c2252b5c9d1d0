/** The recorded outages of a cluster with the production settings, beside those of a writing client. */
import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { latestOfEachOutage, STABLE_MS } from '@radondb/api/status';
import { MIN_GAP_MS } from '../../../../agent/src/ha/core/write-gaps.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster, type Status } from '../../../support/cluster/radondb-command.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

type Local = NonNullable<NonNullable<Status['members']>[number]['local']>;

describe('what the cluster reports is what a client saw', () => {
  let demo: DemoCluster;
  let writer: SteadyWriter;
  const writtenAtMs: number[] = [];
  /** Called after a write, with the address of the server that took it. */
  let onWrite: ((address: string) => void) | null = null;

  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    await demo.ok('up', '--detach', '--timeout', '230s');
    await demo.sql('CREATE TABLE app.steady (n INT PRIMARY KEY)');
    const login = await demo.login();
    writer = new SteadyWriter({
      connect: () => connectMysql(login),
      pauseMs: 10,
      write: async (connection, n) => {
        await connection.query(`INSERT INTO steady VALUES (${n})`);
        writtenAtMs.push(Date.now());
        if (onWrite === null) return;
        const [rows] = await connection.query(
          "SELECT CONCAT(@@admin_address, ':', @@port) AS address",
        );
        onWrite?.((rows as { address: string }[])[0]?.address ?? '');
      },
    });
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  /** Waits until the client has written without a gap for longer than it takes to record one. */
  async function steady(): Promise<void> {
    const sinceMs = Date.now();
    await demo.eventually(
      'steady writes',
      () => Date.now() - Math.max(sinceMs, clientOutages(sinceMs).at(-1)?.untilMs ?? 0) > 2_500,
      180_000,
    );
  }

  function clientOutages(sinceMs: number) {
    const times = [sinceMs, ...writtenAtMs.filter((it) => it > sinceMs), Date.now()];
    const outages: { fromMs: number; untilMs: number }[] = [];
    for (const [index, untilMs] of times.entries()) {
      const fromMs = times[index - 1] ?? untilMs;
      const last = outages.at(-1);
      if (untilMs - fromMs < MIN_GAP_MS) continue;
      if (last && fromMs - last.untilMs < STABLE_MS) last.untilMs = untilMs;
      else outages.push({ fromMs, untilMs });
    }
    return outages;
  }

  /** Injects a fault, and compares the longest outages since then. Returns the status. */
  async function compare(
    t: TestContext,
    fault: (primary: Local, replicas: readonly Local[]) => Promise<void>,
  ): Promise<Status> {
    await demo.caughtUp();
    await steady();
    const { members = [] } = await demo.status();
    const localsOf = (role: string): Local[] =>
      members.flatMap((it) => (it.role === role && it.local) || []);
    const sinceMs = Date.now();
    await fault(localsOf('primary')[0] as Local, localsOf('replica'));
    await steady();
    const times = [sinceMs, ...writtenAtMs.filter((it) => it > sinceMs)];
    const clientMs = Math.max(
      times.reduce((most, it, index) => Math.max(most, it - (times[index - 1] ?? it)), 0),
      ...clientOutages(sinceMs).map((it) => it.untilMs - it.fromMs),
    );
    const recordedMs = ({ failovers = [], interruptions = [] }: Status): number =>
      Math.max(
        0,
        ...[
          ...latestOfEachOutage(failovers).map((it) => ({ ...it, at: it.noticedAt })),
          ...interruptions,
        ]
          .filter((it) => Date.parse(it.at) + (it.unavailableMs ?? 0) > sinceMs)
          .map((it) => it.unavailableMs ?? 0),
      );
    const toleranceMs = Math.max(500, clientMs / 10);
    // The status follows the cluster log with a delay.
    await demo
      .eventually(
        'the record',
        async () => recordedMs(await demo.status()) >= clientMs - toleranceMs,
        10_000,
      )
      .catch(() => {});
    const status = await demo.status();
    const figures = `client ${clientMs} ms, recorded ${recordedMs(status)} ms`;
    t.diagnostic(figures);
    if (Math.abs(recordedMs(status) - clientMs) > toleranceMs)
      assert.fail(
        `${figures}\n${JSON.stringify(clientOutages(sinceMs))}\n${await demo.read('explain', 'demo')}`,
      );
    return status;
  }

  const crash = ({ mysqldPid }: Local): void => void process.kill(Number(mysqldPid), 'SIGKILL');
  const pidsOf = ({ agentPid, mysqldPid }: Local): number[] => [agentPid, Number(mysqldPid)];

  async function frozen(pids: readonly number[], during: () => Promise<unknown>): Promise<void> {
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      await during();
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    }
  }

  /** Resolves at the client's first write on one of these members. */
  function takenOverBy(replicas: readonly Local[]): Promise<Local> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('no replica has taken over')), 90_000);
      onWrite = (address) => {
        const next = replicas.find((it) => it.mysqlAddress === address);
        if (next === undefined) return;
        onWrite = null;
        clearTimeout(timer);
        resolve(next);
      };
    });
  }

  it('a crash of mysqld', async (t) => {
    await compare(t, async (primary) => crash(primary));
  });

  it('a requested stop and start is no failover', async (t) => {
    await demo.caughtUp();
    const { lastFailover } = await demo.status();
    const status = await compare(t, async () => {
      await demo.ok('down');
      await demo.ok('up', '--detach', '--timeout', '230s');
    });
    assert.equal(status.failovers?.[0]?.kind, 'restart');
    assert.deepEqual(status.lastFailover, lastFailover);
  });

  it('a freeze of the primary, which is also the raft leader', async (t) => {
    await compare(t, (primary, replicas) => frozen(pidsOf(primary), () => takenOverBy(replicas)));
  });

  it('a lease that is lost right after opening', async (t) => {
    const { failovers } = await compare(t, async (primary, replicas) => {
      crash(primary);
      const next = await takenOverBy(replicas);
      const others = [primary, ...replicas].filter((it) => it !== next);
      await frozen(
        others.map((it) => it.agentPid),
        () => sleep(2_500),
      );
    });
    assert.equal(failovers?.[0]?.steps.at(-1)?.name, 'stable');
  });

  it('several attempts', async (t) => {
    await compare(t, async (primary, replicas) => {
      crash(primary);
      crash(await takenOverBy(replicas));
    });
    const explained = await demo.read('explain', 'demo', '--last', '1');
    t.diagnostic(explained);
    assert.match(
      explained,
      /\d+ ms .* epoch \d+: demo-\d was given up, because mysqld of demo-\d exited/,
    );
  });

  it('a lease pause without an election', async (t) => {
    await compare(t, (_primary, replicas) =>
      frozen(
        replicas.map((it) => it.agentPid),
        () => sleep(3_000),
      ),
    );
    const interruption = /ms without writes.*demo-\d lost its lease/;
    assert.match(await demo.read('status', 'demo'), interruption);
    // On a laptop, `status` asks the agents. The other commands read the stored status, which is later.
    await demo.eventually(
      'the interruption in the stored status',
      async () => interruption.test(await demo.read('explain', 'demo')),
      15_000,
    );
    assert.match(await demo.read('top', '--since', '1h', 'demo'), interruption);
  });

  it('a freeze that is shorter than the failover delay', async (t) => {
    await compare(t, (primary) => frozen(pidsOf(primary), () => sleep(1_500)));
  });

  it('commits that wait for acknowledgements', async (t) => {
    await compare(t, (_primary, replicas) =>
      frozen(
        replicas.map((it) => Number(it.mysqldPid)),
        () => sleep(6_000),
      ),
    );
  });

  it('a crash behind a backlog, while status shows the time left', async (t) => {
    const shown = new Set<string>();
    await demo.sql('CREATE TABLE app.large (n INT PRIMARY KEY, pad CHAR(100), KEY (pad))');
    const { lastFailover } = await compare(t, async (primary) => {
      const rows = 'WITH RECURSIVE s(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < 499)';
      await demo.sql(`INSERT INTO app.large ${rows} SELECT a.n * 500 + b.n, uuid() FROM s a, s b`);
      crash(primary);
      const written = writtenAtMs.length + 2;
      await demo.eventually('writes', async () => {
        shown.add(await demo.read('status', 'demo'));
        return writtenAtMs.length > written;
      });
    });
    const text = [...shown].join('');
    t.diagnostic([...new Set(text.match(/Epoch .*/g))].join('\n'));
    assert.doesNotMatch(text, /Start |bring back/);
    // A shorter election can pass between two updates of the status.
    if (Number(lastFailover?.unavailableMs) > 8_000)
      assert.match(text, /Estimated time left: \d+ s|last start of its mysqld took/);
  });

  it('no acknowledged write is lost', async () => {
    await writer.stop();
    writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
  });
});
