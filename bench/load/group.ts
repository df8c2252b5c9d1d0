/** Three Group Replication members, with the binary, TLS, memory and disk of the cluster. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Profile } from '../../test/support/cluster/profile.ts';
import { type BareServer, startBareServer } from '../../test/support/mysql/bare-server.ts';
import {
  eventually,
  findRealMysqld,
  makeCertificates,
} from '../../test/support/mysql/mysqld-sandbox.ts';
import { type CleanUps, cpuMsOf, DATABASE, READY_MS, type Subject, signalAll } from './subjects.ts';
import type { Login } from './sysbench.ts';

export interface Group extends Subject {
  /** Stops all members with SIGSTOP, and returns the function that resumes them. */
  suspend(): Promise<() => Promise<void>>;
  /** Kills the primary, and returns the function that restarts it and joins it to the group. */
  killPrimary(): () => Promise<void>;
}

const COMMON = [
  'report-host=127.0.0.1',
  'relay-log=relay',
  // A restarted member must not accept writes before it has joined.
  'super-read-only=ON',
  'innodb-buffer-pool-size=2G',
  'innodb-redo-log-capacity=1G',
  'plugin-load-add=group_replication.so',
  'group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa',
  'group-replication-start-on-boot=OFF',
  'group-replication-communication-stack=MYSQL',
  'group-replication-ssl-mode=REQUIRED',
  'group-replication-recovery-use-ssl=ON',
  // With MySQL's default of four, the appliers would limit the group on a slow disk.
  'replica-parallel-workers=32',
];
const TUNED = [
  'group-replication-paxos-single-leader=ON',
  'group-replication-member-expel-timeout=0',
];
const ACCOUNT = { user: 'bench', password: 'bench' };
const ONLINE = `SELECT MEMBER_PORT FROM performance_schema.replication_group_members
  WHERE MEMBER_STATE = 'ONLINE' ORDER BY MEMBER_ROLE`;

export async function startGroup(kind: 'default' | 'tuned', cleanUps: CleanUps): Promise<Group> {
  let members = await startServers([...COMMON, ...(kind === 'tuned' ? TUNED : [])], cleanUps);
  for (const member of members) await joinGroup(member, members, member === members[0]);
  await members[0].sql(`CREATE DATABASE ${DATABASE}`);
  const loginOf = ({ root: { host, port } }: BareServer): Login => ({
    ...ACCOUNT,
    host,
    port,
    database: DATABASE,
    ssl: { rejectUnauthorized: false },
  });
  const onAll = (sql: string) => Promise.all(members.map((it) => it.sql(sql)));
  const pids = () => members.map(({ pid }) => pid);
  const servers = async () => {
    const isComplete = async () => (await onAll(ONLINE)).every(({ length }) => length === 3);
    await eventually('all members of the group are online', isComplete, READY_MS);
    const ports = await members[0].sql(ONLINE);
    members = ports.map(([port]) => members.find(({ root }) => root.port === port));
    return members.map(loginOf);
  };
  return {
    servers,
    cpuMs: async () => ({
      primary: cpuMsOf(pids().slice(0, 1)),
      replicas: cpuMsOf(pids().slice(1)),
    }),
    async suspend() {
      // Otherwise, the member that resumes first would expel the others.
      const timeout = '@@GLOBAL.group_replication_member_expel_timeout';
      const [[seconds]] = await members[0].sql(`SELECT ${timeout}`);
      await onAll(`SET ${timeout} = 3600`);
      signalAll(pids(), 'SIGSTOP');
      return async () => {
        signalAll(pids(), 'SIGCONT');
        await sleep(3_000);
        await servers();
        await onAll(`SET ${timeout} = ${seconds}`);
      };
    },
    killPrimary() {
      const [primary] = members;
      const killed = primary.kill();
      return async () => {
        await killed;
        await primary.restart();
        await joinGroup(primary, members, false);
      };
    },
  };
}

async function startServers(
  settings: readonly string[],
  cleanUps: CleanUps,
): Promise<BareServer[]> {
  const found = await findRealMysqld();
  if ('reason' in found) throw new Error(found.reason);
  const folder = await mkdtemp(join(tmpdir(), 'radondb-group-'));
  cleanUps.push(async () => await rm(folder, { recursive: true, force: true }));
  const { env } = await new Profile().up([], process.env, folder);
  const tls = await makeCertificates(folder);
  const certificates = [
    `ssl-ca=${tls.caFile}`,
    `ssl-cert=${tls.certFile}`,
    `ssl-key=${tls.keyFile}`,
  ];
  const options = [...settings, ...certificates].map((it) => `--${it}`);
  const servers: BareServer[] = [];
  while (servers.length < 3) {
    const server = await startBareServer(found.installation, options, env);
    cleanUps.push(server.close);
    servers.push(server);
    await server.sql(
      'SET GLOBAL super_read_only = OFF',
      `CREATE USER ${ACCOUNT.user} IDENTIFIED BY '${ACCOUNT.password}'`,
      `GRANT ALL ON *.* TO ${ACCOUNT.user}`,
      'RESET BINARY LOGS AND GTIDS',
    );
  }
  return servers;
}

async function joinGroup(
  member: BareServer,
  all: readonly BareServer[],
  isFirst: boolean,
): Promise<void> {
  const addressOf = ({ root }: BareServer): string => `${root.host}:${root.port}`;
  await member.sql(
    `SET GLOBAL group_replication_local_address = '${addressOf(member)}'`,
    `SET GLOBAL group_replication_group_seeds = '${all.map(addressOf).join()}'`,
    `SET GLOBAL group_replication_bootstrap_group = ${isFirst}`,
    `START GROUP_REPLICATION USER = '${ACCOUNT.user}', PASSWORD = '${ACCOUNT.password}'`,
    'SET GLOBAL group_replication_bootstrap_group = OFF',
  );
}
