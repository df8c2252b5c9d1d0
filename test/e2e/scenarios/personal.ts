/** The personal accounts of docs/guides/security.md, with its Role and a limited operator. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { applyUserDefaults, NOT_COPIED } from '@radondb/api';
import { passwordHashOf } from '@radondb/mysql/accounts';
import { parse } from 'yaml';
import { limitOperator, ok } from '../../nodes/operator.ts';
import mysql2 from '../../support/mysql/mysql2.ts';
import { eventually } from '../../support/wait.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { failOver, scaleOperator } from './control-plane.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const [LISTED, UNLISTED] = ['personal-listed', 'personal-unlisted'];
const PASSWORD = 'Personal-pw-1';
/** Long enough for stopping the operator and for a failover. */
const LIFETIME_MS = 100_000;
const DENIED = 1045;

export const PERSONAL_SCENARIOS: readonly Scenario[] = [
  {
    name: 'personal account under a limited operator, controller down, agent of the primary killed',
    act: async (stage) => {
      const { nodes, mysql } = stage;
      for (const name of [LISTED, UNLISTED]) await ok(nodes, ['create', 'namespace', name]);
      try {
        await limitOperator(nodes, [mysql.namespace, LISTED]);
        const controller = '--as=system:serviceaccount:radondb-system:radondb-controller';
        await assert.rejects(
          ok(nodes, ['get', 'secrets', '-n', UNLISTED, controller]),
          /forbidden/,
        );
        const alice = await enrol(stage);
        await readsAndIsAudited(stage, alice);
        await endsOnTime(stage, alice);
      } finally {
        await limitOperator(nodes, null);
        await mysql.patch({ accounts: null });
        await ok(nodes, ['delete', 'namespace', LISTED, UNLISTED, '--wait=false']);
      }
    },
  },
];

async function enrol({ nodes, mysql, signal }: Stage) {
  const { name, namespace } = mysql;
  const file = (content: object, path = join(nodes.folder, 'personal.json')) =>
    writeFile(path, JSON.stringify(content)).then(() => path);
  const guide = await readFile(join(ROOT, 'docs/guides/security.md'), 'utf8');
  const role = /```yaml\n(apiVersion: rbac[^`]*)```/
    .exec(guide)![1]!
    .replaceAll('demo-', `${name}-`);
  const [username, group] = [
    `system:serviceaccount:${LISTED}:alice`,
    `system:serviceaccounts:${LISTED}`,
  ];
  await mysql.kubectl(['apply', '-f', await file(parse(role))]);
  const binding = [
    'create',
    'rolebinding',
    'personal',
    `--role=${name}-personal`,
    `--group=${group}`,
  ];
  await mysql.kubectl([
    'apply',
    '-f',
    await file(parse(await mysql.kubectl([...binding, '--dry-run=client', '-o=yaml']))),
  ]);
  await ok(nodes, ['create', 'serviceaccount', 'alice', '-n', LISTED]);
  const config = parse(await readFile(nodes.controlPlane.kubeconfig, 'utf8'));
  config.users[0].user = {
    token: (await ok(nodes, ['create', 'token', 'alice', '-n', LISTED])).trim(),
  };
  const kubeconfig = await file(config, join(nodes.folder, 'alice.kubeconfig'));
  const groups = [{ name: group, schemas: ['app'], privileges: ['SELECT'] }];
  await mysql.patch({ accounts: { personal: { audit: 'WithValues', groups } } });
  const plugin = ['--conditions=@radondb/source', join(ROOT, 'cli/src/kubectl.ts')];
  const radondb = (as: string, command: string, ...args: string[]) =>
    promisify(execFile)(
      process.execPath,
      [...plugin, command, name, '--kubeconfig', as, '-n', namespace, ...args],
      { signal, timeout: 120_000, maxBuffer: 2 ** 26 },
    );
  const kubectl = (...args: string[]) => mysql.kubectl([`--kubeconfig=${kubeconfig}`, ...args]);
  const create = async (spec: object) => {
    const head = {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlUser',
      metadata: { generateName: 'alice-' },
    };
    const path = await file({ ...head, spec: { clusterRef: { name }, ...spec } });
    return JSON.parse(await kubectl('create', '-o=json', '-f', path));
  };
  const personal = { username, groups: [group], passwordHash: passwordHashOf(PASSWORD) };
  return { kubeconfig, radondb, kubectl, create, personal };
}

type Alice = Awaited<ReturnType<typeof enrol>>;

async function readsAndIsAudited({ nodes, say }: Stage, alice: Alice): Promise<void> {
  const { radondb, kubeconfig, personal } = alice;
  const admin = nodes.controlPlane.kubeconfig;
  await radondb(
    admin,
    'mysql',
    '--',
    '-e',
    'CREATE TABLE IF NOT EXISTS salaries (id INT PRIMARY KEY); REPLACE INTO salaries VALUES (4711)',
  );
  await assert.rejects(alice.kubectl('get', 'secrets'), /forbidden/);
  await assert.rejects(radondb(kubeconfig, 'mysql', '--', '-e', 'DO 1'), /secrets/);
  await assert.rejects(alice.create({ adopt: true }), /permission to patch/);
  await assert.rejects(
    alice.create({ personal: { ...personal, username: 'bob' } }),
    /own user name/,
  );
  await assert.rejects(
    alice.create({ personal: { ...personal, groups: ['system:masters'] } }),
    /is a member of/,
  );

  const [read, write] = ['SELECT id FROM app.salaries', 'UPDATE app.salaries SET id = 4712'];
  assert.equal(
    (await radondb(kubeconfig, 'mysql', '--personal', '--', '-Ne', read)).stdout,
    '4711\n',
  );
  await assert.rejects(radondb(kubeconfig, 'mysql', '--personal', '--', '-e', write), /ERROR 1142/);
  say('a SELECT is answered, and an UPDATE is refused');
  await eventually('both statements are in the audit log', async () => {
    const lines = (await radondb(admin, 'logs', '--type', 'audit')).stdout.split('\n');
    return [read, write].every((sql) =>
      lines.some((it) => it.includes(sql) && it.includes(personal.username)),
    );
  });
  say(`both are in the audit log under ${personal.username}`);
}

async function endsOnTime(stage: Stage, alice: Alice): Promise<void> {
  const { mysql, primary, say } = stage;
  const endMs = Date.now() + LIFETIME_MS;
  const created = await alice.create({
    personal: alice.personal,
    expiresAt: new Date(endMs).toISOString(),
  });
  const object = `myu/${created.metadata.name}`;
  await mysql.kubectl(['wait', object, '--for=condition=Ready', '--timeout=30s'], 40_000);
  const extend = ['patch', object, '--type=merge', '-p', '{"spec":{"expiresAt":null}}'];
  await assert.rejects(alice.kubectl(...extend), /cannot patch resource/);
  await assert.rejects(mysql.kubectl(extend), /cannot be added, removed or changed/);
  const { user } = applyUserDefaults(created).spec;
  const connect = async (host: string) => {
    const ssl = { rejectUnauthorized: false };
    const session = await mysql2.createConnection({ host, user, password: PASSWORD, ssl });
    await session.on('error', () => {}).query('DO 1');
    return session;
  };
  await scaleOperator(stage, 0);
  try {
    await assert.rejects(alice.create({ personal: alice.personal }), /failed calling webhook/);
    await failOver(stage);
    const hosts = stage.pods.filter(({ uid }) => uid !== primary.uid).map(({ ip }) => ip);
    const sessions = await Promise.all(hosts.map(connect));
    const ends = sessions.map((it) => it.query('DO SLEEP(600)').then(Date.now, Date.now));
    for (const atMs of await Promise.all(ends)) {
      say(`a session ends ${atMs - endMs} ms after the expiry`);
      assert.ok(atMs >= endMs && atMs < endMs + 30_000, 'the expiry has ended it');
    }
    await stage.whole();
    for (const { ip: host } of await mysql.pods())
      await eventually('the account is dropped', () =>
        connect(host).then(
          () => assert.fail(`${host} admits the expired account`),
          (error) => error.errno === DENIED,
        ),
      );
  } finally {
    await scaleOperator(stage, 2);
  }
  await mysql.kubectl(['wait', object, '--for=delete', '--timeout=90s'], 100_000);
  await mysql.kubectl(['delete', 'myu', `--selector=${Object.keys(NOT_COPIED).join()}`]);
}
