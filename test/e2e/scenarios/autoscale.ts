/** Readers that come and go with the load. The second scenario continues from the first. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBER_PORTS, replicasServiceName } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import {
  type Connection,
  createConnection,
  type RowDataPacket,
} from '../../support/mysql/mysql2.ts';
import type { Scenario, Stage } from '../scenario.ts';

const WITHIN_MS = 180_000;
/** Two voters serve reads, so these sessions need one reader. */
const SESSIONS = 8;
const AUTOSCALE = {
  maxReplicas: 1,
  target: { activeSessions: 3 },
  scaleOutDelay: '5s',
  scaleInDelay: '1h',
};

export const AUTOSCALE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'autoscaling: a reader added under load',
    members: 4,
    act: async (stage) => {
      const { mysql, say } = stage;
      await mysql.patch({ readers: { autoscale: AUTOSCALE } });
      const [service] = await readEndpoints(stage);
      const sessions = await Promise.all(Array.from({ length: SESSIONS }, service));
      // Sleeping counts as activity, and leaves the processors to the cluster.
      for (const session of sessions) session.query('SELECT SLEEP(600)').catch(() => {});
      try {
        say(await untilEvent(stage, 'ReadersAdded'));
        await stage.whole(4);
      } finally {
        for (const session of sessions) session.destroy();
      }
      const path = 'jsonpath={.spec.replicas} {.spec.readers.replicas}';
      assert.equal(await mysql.kubectl(['get', 'myc', mysql.name, '-o', path]), '3 0');
    },
  },
  {
    name: 'autoscaling: the reader drained and removed',
    members: 3,
    act: async (stage) => {
      const { mysql, say, signal } = stage;
      const name = `${mysql.name}-reader-0`;
      const pod = async () => (await mysql.pods()).find((it) => it.name === name);
      const endpoints = await readEndpoints(stage);
      const held = await sessionOn(name, endpoints[1]);
      try {
        // Writers that reach the primary through the reader's proxy stay until the timeout.
        await mysql.patch({ readers: { autoscale: { scaleInDelay: '5s', drainTimeout: '50s' } } });
        say(await untilEvent(stage, 'ReaderDraining'));
        const isOut = async () => (await pod())?.isReady === false;
        await untilTrue('the reader is not ready', signal, isOut, WITHIN_MS);
        // Longer than the reader would stay without a connection.
        await sleep(20_000, undefined, { signal });
        for (const connect of Array.from({ length: 6 }, () => endpoints).flat()) {
          const session = await connect();
          const member = await memberOf(session).finally(() => session.destroy());
          assert.notEqual(member, name, 'a new connection reached the draining reader');
        }
        assert.equal(await memberOf(held), name);
        say('the old connection still works, and new ones go to the voters');
      } finally {
        held.destroy();
      }
      say(await untilEvent(stage, 'ReaderRemoved'));
      await untilTrue('the reader is gone', signal, async () => !(await pod()), WITHIN_MS);
      await mysql.patch({ readers: { autoscale: null } });
    },
  },
];

type Connect = () => Promise<Connection>;

/** The Service of the replicas, and an agent's proxy to them. */
async function readEndpoints({ mysql, primary }: Stage): Promise<readonly [Connect, Connect]> {
  const account = await mysql.credentials();
  const path = 'jsonpath={.spec.clusterIP}';
  const service = await mysql.kubectl(['get', 'svc', replicasServiceName(mysql.name), '-o', path]);
  const to = (host: string, port: number) => async () =>
    (await createConnection({ ...account, host, port })).on('error', () => {});
  return [to(service, 3306), to(primary.ip, MEMBER_PORTS.replicasProxy)];
}

async function memberOf(session: Connection): Promise<string> {
  const [[row]] = await session.query<RowDataPacket[]>('SELECT @@hostname AS name');
  return String(row?.['name']);
}

async function sessionOn(member: string, connect: Connect): Promise<Connection> {
  for (let attempt = 0; attempt < 20; attempt += 1) {
    const session = await connect();
    if ((await memberOf(session)) === member) return session;
    session.destroy();
  }
  throw new Error(`no connection reached ${member}`);
}

/** The note of the next event with that reason. */
async function untilEvent({ mysql, signal }: Stage, reason: string): Promise<string> {
  const query = ['--field-selector', `reason=${reason}`, '-o', 'jsonpath={.items[*].message}'];
  const notes = async () => await mysql.kubectl(['get', 'events', ...query]);
  await untilTrue(`the event ${reason}`, signal, async () => (await notes()) !== '', WITHIN_MS);
  const note = await notes();
  await mysql.kubectl(['delete', 'events', ...query.slice(0, 2)]);
  return note;
}
