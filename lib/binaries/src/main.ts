// `npm run tools [-- --fetch] [--kube] [--json] [--update-lock]`: which programs are used, and from
// where.

import { findKubeParts } from './kube/find.ts';
import { BUILD_COMMAND, KubeMissingError } from './kube/kube-missing-error.ts';
import {
  CONTROL_PLANE,
  GITOPS_PARTS,
  KUBE_PART_NAMES,
  type KubePartName,
  LOCAL_CONTROL_PLANE,
  NODE_PARTS,
} from './kube/parts.ts';
import { describeBuild } from './kube/report.ts';
import { fetchMinio } from './minio.ts';
import { findMysqld } from './mysqld/find.ts';
import { fetchMysqlSeries, INSTALLABLE_SERIES } from './mysqld/series.ts';
import { ToolMissingError } from './mysqld/tool-missing-error.ts';
import { updateLock } from './mysqld/update-lock.ts';
import { createPrinter, createProgressPrinter } from './progress-printer.ts';
import { describeParts } from './report/parts.ts';
import { formatReport } from './report/table.ts';

const USAGE = `npm run tools -- [--fetch] [--kube | --nodes | --kube-all] [--gitops] [--minio] [--mysql-SERIES] [--json]
  --fetch        fetch a missing MySQL into the user's cache
  --kube         build a missing etcd, kube-apiserver, kube-controller-manager, kubectl and helm into the user's
                 cache (Go 1.27; minutes, once)
  --nodes        the same for what npm run nodes needs
  --kube-all     the same for every program of Kubernetes in the table
  --gitops       the same for Argo CD, Flux's kustomize-controller and Velero
  --minio        install a missing MinIO, the S3 server of the backup tests, from conda-forge (micromamba)
  --mysql-5.7, --mysql-8.0, --mysql-8.4
                 install a missing MySQL of that series, for migrations and upgrades, from conda-forge
  --mysql-9.7    like --fetch, but MySQL 8.4 does not suffice
  --json         print the report as JSON
  --update-lock  regenerate lib/binaries/mysql.lock.json from the mirror (for maintainers)
`;

/** For the tests and for `npm start -- --kube`. */
const KUBE = [...new Set<KubePartName>([...CONTROL_PLANE, ...LOCAL_CONTROL_PLANE, 'helm'])];

const KUBE_ALL = KUBE_PART_NAMES.filter((name) => !GITOPS_PARTS.includes(name));

const FLAGS = [
  '--fetch',
  '--kube',
  '--nodes',
  '--kube-all',
  '--gitops',
  '--minio',
  '--mysql-9.7',
  '--json',
  '--update-lock',
  ...INSTALLABLE_SERIES.map((series) => `--mysql-${series}`),
];

/** @returns the process's exit code: 0, 1 when a required part is missing, 2 for wrong usage. */
async function main(args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  if (args.includes('--help') || args.some((arg) => !FLAGS.includes(arg))) {
    process.stderr.write(USAGE);
    return args.includes('--help') ? 0 : 2;
  }
  if (args.includes('--update-lock')) {
    await updateLock(env);
    process.stdout.write('Updated lib/binaries/mysql.lock.json. Review the diff.\n');
    return 0;
  }
  // Progress goes to stderr, because a program may parse the report on stdout.
  const printer = createProgressPrinter(process.stderr);
  const needsNewest = args.includes('--mysql-9.7');
  const mysql = await findMysqld({
    env,
    ...(needsNewest && { series: '9.7' }),
    fetch: needsNewest || args.includes('--fetch') ? 'when-missing' : 'never',
    onProgress: printer.onProgress,
  }).catch((error: unknown) => {
    if (error instanceof ToolMissingError) return error;
    throw error;
  });
  printer.end();
  if (args.includes('--kube-all')) await buildKube(KUBE_ALL, env);
  else if (args.includes('--nodes')) await buildKube(NODE_PARTS, env);
  else if (args.includes('--kube')) await buildKube(KUBE, env);
  if (args.includes('--gitops')) await buildKube(GITOPS_PARTS, env);
  const problem = await fetchFromConda(args, env);
  if (problem !== null) {
    process.stderr.write(`${problem}\n`);
    return 1;
  }
  const report = await describeParts(mysql, env);
  process.stdout.write(
    args.includes('--json') ? `${JSON.stringify(report, null, 2)}\n` : formatReport(report),
  );
  const isMysqlFetchable = mysql instanceof ToolMissingError && mysql.code === 'not-found';
  if (isMysqlFetchable && !args.includes('--json')) {
    process.stdout.write('npm run tools -- --fetch downloads MySQL.\n');
  }
  const isKubeMissing = report.parts.some(
    ({ name, state }) => KUBE.some((it) => it === name) && !state.found,
  );
  if (isKubeMissing && !args.includes('--json')) {
    process.stdout.write(`${BUILD_COMMAND} builds ${KUBE.join(', ')} (Go 1.27; minutes, once).\n`);
  }
  return report.parts.some((part) => part.isRequired && !part.state.found) ? 1 : 0;
}

/** Resolves to the first reason why something that was asked for cannot be installed. */
async function fetchFromConda(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string | null> {
  for (const series of INSTALLABLE_SERIES.filter((it) => args.includes(`--mysql-${it}`))) {
    const problem = await fetchMysqlSeries(series, env);
    if (problem !== null) return problem;
  }
  return args.includes('--minio') ? await fetchMinio(env) : null;
}

async function buildKube(names: readonly KubePartName[], env: NodeJS.ProcessEnv): Promise<void> {
  using printer = createPrinter(process.stderr, describeBuild);
  await findKubeParts(names, {
    env,
    build: 'when-missing',
    onProgress: printer.onProgress,
  });
}

try {
  process.exitCode = await main(process.argv.slice(2), process.env);
} catch (error) {
  const isMissing = error instanceof ToolMissingError || error instanceof KubeMissingError;
  if (!isMissing) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
