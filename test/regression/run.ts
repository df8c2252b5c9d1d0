/** Runs test files on one cluster, sends the result through the paths, and compares. */
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '../checker/random.ts';
import { say } from '../support/sites/site.ts';
import { ADMINISTRATOR, Batch } from './batch.ts';
import { type Difference, differences } from './contents.ts';
import { crashPrimary } from './crash.ts';
import { reasonFor } from './exceptions.ts';
import { COPIES, type Copy, PATHS, type Path } from './paths.ts';
import type { TestFile } from './suite.ts';
import { connectRaw, runFile } from './workload.ts';

const SETTINGS = [
  {},
  { default_time_zone: '+08:00' },
  { default_time_zone: 'Europe/Berlin', sql_mode: '' },
  { default_time_zone: '-05:00', sql_mode: 'TRADITIONAL' },
];

export interface PathResult {
  compared: number;
  /** By the reason of each. */
  readonly explained: Record<string, Difference[]>;
  readonly unexplained: Difference[];
  said: string;
  failure?: string;
}

export async function runBatch(files: TestFile[], paths: Path[], seed: number) {
  const config = SETTINGS[seed % SETTINGS.length];
  const batch = new Batch(config);
  const results: Partial<Record<Path, PathResult>> = {};
  try {
    say(
      `Seed ${seed}: ${files.length} files with ${JSON.stringify(config)} and ${batch.demo.profile}`,
    );
    await batch.start(
      paths.some((it) => it === 'rewind' || it === 'clone') ? 3 : 2,
      paths.includes('proof'),
    );
    if (paths.includes('standby')) await batch.pairStandby();
    const workload = await runWorkload(batch, files, paths.includes('rewind'), seed);
    say(`${workload.succeeded} of ${workload.statements} statements have succeeded`);
    const source = await batch.contents();
    for (const path of PATHS.filter((it) => paths.includes(it))) {
      const result: PathResult = { compared: 0, explained: {}, unexplained: [], said: '' };
      results[path] = result;
      try {
        for (const copy of await COPIES[path](batch, paths))
          judge(path, { source, ...copy }, files, result);
        if (path === 'proof') requireExplained(result.said, results);
      } catch (error) {
        result.failure = error.stack;
      }
      say(describe(path, result));
    }
    return { seed, config, files: files.map(({ name }) => name), workload, results };
  } finally {
    await batch.demo.close();
  }
}

async function runWorkload(batch: Batch, files: TestFile[], crashes: boolean, seed: number) {
  const total = { statements: 0, succeeded: 0, interrupted: [], failures: [], waysBack: [] };
  const login = { ...(await batch.demo.login()), ...ADMINISTRATOR, database: undefined };
  const { epoch } = await batch.demo.status();
  for (const [index, file] of files.entries()) {
    const random = seededRandom(seed).fork(file.name);
    const place = {
      connect: () => connectRaw(login),
      privileged: (sql) => batch.privileged(sql),
      // It fails while a member is down after a crash.
      replicated: () => replicate(batch, total.failures).catch(() => {}),
      random: () => random.next(),
    };
    const isCrashed = crashes && index >= total.waysBack.length * 10;
    const [{ statements, succeeded, interrupted }, wayBack] = await Promise.all([
      runFile(file, place),
      isCrashed
        ? sleep(random.fork('crash').integer(0, 300)).then(() => crashPrimary(batch))
        : null,
    ]);
    total.statements += statements;
    total.succeeded += succeeded;
    if (wayBack !== null) total.waysBack.push(wayBack);
    else total.interrupted.push(...interrupted.map((it) => `${file.name}: ${it}`));
    if (index % 5 === 4 || index === files.length - 1) await replicate(batch, total.failures);
    if (index % 25 === 24) say(`${index + 1} files, ${total.statements} statements`);
  }
  if (!crashes && (await batch.demo.status()).epoch !== epoch)
    total.failures.push('The primary has changed');
  return total;
}

/** A transaction that has stopped a replica is skipped, so that it does not hide the next failure. */
async function replicate(batch: Batch, failures: string[]): Promise<void> {
  for (const name of await batch.demo.replicas()) {
    const login = await batch.loginOf('demo', name);
    for (;;) {
      const error = await batch.caughtUp(login).catch((it) => it);
      if (error === undefined) break;
      const gtid = /transaction '([^']+)'/.exec(error.message)?.[1];
      if (gtid === undefined) throw error;
      say(error.message);
      failures.push(error.message);
      const skip = `STOP REPLICA SQL_THREAD; SET gtid_next = '${gtid}'; BEGIN; COMMIT;
        SET gtid_next = AUTOMATIC; START REPLICA SQL_THREAD`;
      await batch.query({ ...login, multipleStatements: true }, skip);
    }
  }
}

function judge(path: Path, copy: Copy, files: TestFile[], result: PathResult): void {
  const { source, contents, said = '', lacksAccounts } = copy;
  result.said += said;
  if (contents === undefined) return;
  result.compared += source.size;
  for (const difference of differences(source, contents)) {
    if (lacksAccounts && ['account', 'grants'].includes(difference.aspect)) continue;
    const statements = files.find(({ schema }) => schema === difference.schema)?.statements() ?? [];
    const reason =
      reasonFor(path, difference, statements) ??
      (isNamed(difference, said) &&
        `The path names the object (${difference.aspect.split(' ')[0]})`);
    if (reason) result.explained[reason] = [...(result.explained[reason] ?? []), difference];
    else result.unexplained.push(difference);
  }
}

/** A proof may find only what the comparisons of the replica and the restore have found. */
function requireExplained(said: string, results: Partial<Record<Path, PathResult>>): void {
  const known = Object.values(results).flatMap((it) => Object.values(it.explained).flat());
  const named =
    /differs from .*? in (.*?)( and \d+ more)?(\. |$)/.exec(said)?.[1].split(', ') ?? [];
  for (const name of named) if (!known.some((it) => isNamed(it, name))) throw new Error(said);
}

function isNamed({ schema, name, aspect }: Difference, said: string): boolean {
  const text = Buffer.from(said).toString('latin1').replaceAll(/[`']/g, '');
  const [db, own] = [RegExp.escape(schema), RegExp.escape(name)];
  const forms = [`${db}\\.${own}(?!\\w)`, `^${db}: [^:]* ${own}[ :]`, `^${db} was refused`];
  return new RegExp(aspect === 'account' ? own : forms.join('|'), 'm').test(text);
}

export function describe(
  path: Path,
  { compared, explained, unexplained, failure }: PathResult,
): string {
  const cut = (lines: string[]) =>
    lines
      .slice(0, 2)
      .map((it) => it.slice(0, 200))
      .join(' | ');
  return [
    `${path}: ${compared} parts compared, ${unexplained.length} unexplained${failure ? `. ${failure}` : ''}`,
    ...Object.entries(explained).map(([reason, { length }]) => `  ${length}: ${reason}`),
    ...unexplained
      .slice(0, 20)
      .map(
        ({ schema, name, aspect, lost, gained }) =>
          `  ${schema}.${name}, ${aspect}\n    - ${cut(lost)}\n    + ${cut(gained)}`,
      ),
  ].join('\n');
}

export function problemsOf({ workload, results }: Awaited<ReturnType<typeof runBatch>>): string[] {
  const failed = Object.entries(results).filter(
    ([, it]) => it.failure || it.unexplained.length > 0,
  );
  return [...workload.failures, ...failed.map(([path, result]) => describe(path, result))];
}
