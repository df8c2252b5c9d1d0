import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { MEMBER_PORTS } from '@radondb/api/cluster-config';
import { clientCnf, type Login, MachineError } from '@radondb/box';
import { findMysqld, findOnPath, ToolMissingError } from '@radondb/scripts';
import { Command } from 'commander';
import { type Context, layoutOf } from '../context.ts';
import { ExitError, NotDoneError } from '../exit-codes.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { assertForwarded, type ForwardTarget, forwardPort } from '../kube/forward.ts';
import { isKube, type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { kubeLogin } from '../kube/login.ts';
import { withAccess } from '../kube/with-access.ts';
import { readLogin } from '../login.ts';

interface Options extends KubeOptions {
  readonly replica?: boolean;
}

export function mysqlCommand(context: Context): Command {
  return withKubeOptions(
    new Command('mysql')
      .description('Run the mysql client against the primary or a replica')
      .argument('<name>', 'name of the cluster')
      .argument('[args...]', 'after "--": arguments of the mysql client, such as -e "SELECT 1"')
      .option('--replica', 'connect to a replica'),
  ).action(async (name: string, args: readonly string[], options: Options) => {
    const endpoint = options.replica === true ? 'replicas' : 'primary';
    if (isKube(context, options))
      return await withAccess(context, options, (access) =>
        throughApiServer(context, access, { name, endpoint, args }),
      );
    const login = await readLogin(layoutOf(context, options), name, endpoint);
    throw new ExitError(await runClient(context, login, args));
  });
}

/** To a member's proxy, which knows where clients belong. The way leads through the API server, which knows the pod. */
async function throughApiServer(
  context: Context,
  access: KubeAccess,
  options: {
    readonly name: string;
    readonly endpoint: 'primary' | 'replicas';
    readonly args: readonly string[];
  },
): Promise<never> {
  const { name, endpoint, args } = options;
  const target = await proxyOf(access, name, endpoint);
  const login = await kubeLogin(access, name, endpoint);
  const forwarding = await forwardPort(access, target);
  try {
    const { host, port } = forwarding;
    const code = await runClient(context, { ...login, host, port }, args);
    // The client only says that the connection was lost.
    if (code !== 0) assertForwarded(forwarding);
    throw new ExitError(code);
  } finally {
    await forwarding.close();
  }
}

async function proxyOf(
  access: KubeAccess,
  name: string,
  endpoint: 'primary' | 'replicas',
): Promise<ForwardTarget> {
  const { status } = await getCluster(access, name);
  const able = (status?.members ?? []).filter(
    ({ state }) => state === 'primary' || state === 'following',
  );
  const pod =
    endpoint === 'primary' ? status?.primary : able.find(({ role }) => role === 'replica')?.name;
  if (pod === undefined)
    throw new NotDoneError(
      `${name} has no ${endpoint === 'primary' ? 'primary that accepts writes' : 'readable replica'}: see ${access.command} status ${name}${access.place}`,
    );
  return {
    pod,
    port: endpoint === 'primary' ? MEMBER_PORTS.primaryProxy : MEMBER_PORTS.replicasProxy,
  };
}

/** The one beside mysqld, or one on PATH: whoever only speaks with servers elsewhere has no mysqld. */
async function findClient({ env }: Context): Promise<ClientCommand | null> {
  try {
    const { mysql } = await findMysqld({ env, fetch: 'never' });
    if (mysql !== null) return mysql;
  } catch (error) {
    if (!(error instanceof ToolMissingError)) throw error;
  }
  const [file] = await findOnPath('mysql', env);
  return file === undefined ? null : { file, args: [] };
}

interface ClientCommand {
  readonly file: string;
  readonly args: readonly string[];
}

/** Runs the client in this terminal. The password stands in a file that only we can read, and for as long as it runs. */
async function runClient(context: Context, login: Login, args: readonly string[]): Promise<number> {
  const mysql = await findClient(context);
  if (mysql === null) {
    throw new MachineError(
      'No mysql client was found on PATH or beside mysqld: install one, such as the package mysql-client',
    );
  }
  let child: ChildProcess | null = null;
  let ended: NodeJS.Signals | null = null;
  // Whoever ends us ends the client, and the file goes after it.
  const passOn = (signal: NodeJS.Signals): void => {
    ended = signal;
    child?.kill(signal);
  };
  // Ctrl-C is for the client, which has it from the terminal: it ends a statement with it.
  const ignore = (): void => {};
  process.on('SIGINT', ignore).on('SIGTERM', passOn).on('SIGHUP', passOn);
  const folder = await mkdtemp(join(tmpdir(), 'radondb-'));
  try {
    const file = join(folder, 'my.cnf');
    await writeFile(file, clientCnf(login), { mode: 0o600 });
    const options = [...mysql.args, `--defaults-file=${file}`, ...args];
    const started = spawn(mysql.file, options, { stdio: 'inherit' });
    child = started;
    if (ended !== null) started.kill(ended);
    return await new Promise<number>((resolve, reject) => {
      started.once('error', reject);
      started.once('exit', (code, signal) =>
        resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
      );
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
    process.off('SIGINT', ignore).off('SIGTERM', passOn).off('SIGHUP', passOn);
  }
}
