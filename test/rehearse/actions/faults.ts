/** Crashes, freezes and partitions. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { processesOf } from '../../chaos/process-check.ts';
import { addressOf, type Site, until } from '../../support/sites/site.ts';
import type { Action, Turn } from '../plan.ts';

const BOTH = ['mysqld', 'agent'] as const;

/** Waits for a member of that role, which the other action of the round can take away. */
export async function memberOf({ site, random }: Turn, role: 'primary' | 'replica' | 'any') {
  return await until(`there is a ${role}`, async () => {
    const { members, sites } = await site.status();
    // After a site switch, the lead of the standby stands in for the primary.
    const roleOf = (it) => (it.name === sites?.lead ? 'primary' : it.role);
    const fits = (it) => it.local !== undefined && (role === 'any' || roleOf(it) === role);
    return random.pick(members.filter(fits));
  });
}

function signalling(name: string, role, kinds: readonly ('agent' | 'mysqld')[], signal): Action {
  return {
    name,
    isInLastRelease: true,
    isPossible: ({ voters }) => role !== 'replica' || voters > 1,
    ...(role === 'replica' && { claims: ['voters'] }),
    async run(turn) {
      const { site, random } = turn;
      const send = (members, what) => {
        if (role !== 'replica') site.stops.push(Date.now());
        return members.flatMap((member) => kinds.filter((it) => site.signal(member, it, what)));
      };
      const members = await until('a process has got the signal', async () => {
        const found = role === 'all' ? (await site.status()).members : [await memberOf(turn, role)];
        return send(found, signal).length > 0 && found;
      });
      if (signal === 'SIGSTOP')
        await sleep(random.integer(500, 8_000)).then(() => send(members, 'SIGCONT'));
      return members.map((it) => it.name).join(', ');
    },
  };
}

/** Drops all packets from and to these addresses. */
export async function whileCut<T>({ stage }: Turn, ways: string[][], work: () => Promise<T>) {
  await stage.network!.cut(ways.map(([from, to]) => ({ from: from!, to: to! })));
  try {
    return await work();
  } finally {
    await stage.network!.mend();
  }
}

export async function killControlPlane({ runtime }: Site): Promise<void> {
  const program = join(runtime.data, 'programs/control-plane.mjs');
  const { pid } = await until('the control plane is running', async () =>
    processesOf(runtime.data).find(({ words }) => words.split(' ').slice(0, 6).includes(program)),
  );
  process.kill(pid, 'SIGKILL');
}

export const FAULTS: readonly Action[] = [
  signalling('kill-primary-mysqld', 'primary', ['mysqld'], 'SIGKILL'),
  signalling('kill-primary', 'primary', BOTH, 'SIGKILL'),
  signalling('freeze-primary', 'primary', BOTH, 'SIGSTOP'),
  signalling('kill-replica', 'replica', BOTH, 'SIGKILL'),
  signalling('kill-all', 'all', BOTH, 'SIGKILL'),
  { name: 'kill-operator', isInLastRelease: true, run: ({ site }) => killControlPlane(site) },
  {
    name: 'partition-primary',
    claims: ['network'],
    isInLastRelease: true,
    isPossible: ({ hasNetwork, voters }) => hasNetwork && voters > 1,
    async run(turn) {
      const { name, local } = await memberOf(turn, 'primary');
      const { host } = addressOf(local.mysqlAddress);
      const pods = host.replace(/\d+$/, '0/24');
      const ways = [
        [host, pods],
        [pods, host],
      ];
      await whileCut(turn, ways, () => sleep(turn.random.integer(500, 10_000)));
      return name;
    },
  },
  {
    name: 'store-outage',
    claims: ['store'],
    isPossible: ({ setting }) => setting.store === 's3',
    async run({ stage, random }) {
      await stage.minio!.kill();
      await sleep(random.integer(2_000, 20_000));
      await stage.minio!.start();
    },
  },
];
