/** The series of a member's mysqld and of its data. Both are known while mysqld is down. */
import { execFile } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isNewerSeries, newestSeries, seriesOf } from '@radondb/api';
import { type MysqldProgram, MysqldStartError } from '@radondb/mysql/server';
import { exists, writeFileDurably } from '@radondb/runtime/files';
import { mysqldLayout, PID_FILE } from './layout.ts';

const VERSION_MS = 10_000;
/** mysqld removes both at the end of a clean shutdown. */
const LEFT_BY_CRASH = [PID_FILE, 'ibtmp1'];
/** The newer series has begun to upgrade the data, so only that series can continue after a crash. */
const UPGRADE_MARKER = 'radondb-upgrading';

export class InstalledSeries {
  /** Undefined if `mysqld --version` fails. */
  program: string | undefined;
  /** Undefined without data. */
  data: string | undefined;
  /** U7: mysqld is newer than the data, which was not shut down cleanly. */
  needsRecovery = false;
  readonly #config: MysqldProgram;
  readonly #configured: string | undefined;

  /** @param configured `spec.mysql.version` */
  constructor(config: MysqldProgram, configured: string | undefined) {
    this.#config = config;
    this.#configured = configured;
  }

  /** Never rejects. */
  async refresh(): Promise<void> {
    this.program ??= await programSeries(this.#config);
    const folder = mysqldLayout(this.#config.directory).data;
    this.data = await dataSeries(folder);
    this.needsRecovery = isNewerSeries(this.program, this.data) && (await hasCrashed(folder));
  }

  /** Why mysqld cannot read the data, as after a rollback, or null. Clone, or change the image. */
  get whyUnreadable(): string | null {
    if (this.needsRecovery)
      return `MySQL ${this.data} did not shut down cleanly, and must recover the data before MySQL ${this.program} can upgrade it`;
    if (!isNewerSeries(this.data, this.program)) return null;
    return `its data was upgraded to MySQL ${this.data}, which MySQL ${this.program} cannot read`;
  }

  /** @throws MysqldStartError if a start would fail, or would upgrade the data without a check */
  async mustBeStartable(): Promise<void> {
    await this.refresh();
    const { program, data, whyUnreadable } = this;
    if (whyUnreadable !== null) throw new MysqldStartError(whyUnreadable, null, []);
    const marker = join(mysqldLayout(this.#config.directory).data, UPGRADE_MARKER);
    if (!isNewerSeries(program, data)) return await rm(marker, { force: true });
    if (!isNewerSeries(program, this.#configured)) return await writeFileDurably(marker, '');
    throw new MysqldStartError(
      `the image contains MySQL ${program}, but spec.mysql.version is ${this.#configured}`,
      'mysqld was not started, because it would upgrade the data irreversibly. Correct spec.mysql.image, or change spec.mysql.version to upgrade.',
      [],
    );
  }
}

async function hasCrashed(folder: string): Promise<boolean> {
  const has = (name: string): Promise<boolean> => exists(join(folder, name));
  try {
    return (
      (await Promise.all(LEFT_BY_CRASH.map(has))).includes(true) && !(await has(UPGRADE_MARKER))
    );
  } catch {
    return true;
  }
}

async function programSeries({ mysqld }: MysqldProgram): Promise<string | undefined> {
  const { file, args } = mysqld.command;
  const output = await promisify(execFile)(file, [...args, '--no-defaults', '--version'], {
    timeout: VERSION_MS,
    killSignal: 'SIGKILL',
  }).catch(() => null);
  return seriesOf(/\bVer (\S+)/.exec(output?.stdout ?? '')?.[1]);
}

/** mysqld adds its version to this file when it has created or upgraded the data. */
async function dataSeries(folder: string): Promise<string | undefined> {
  const history = await readFile(join(folder, 'mysql_upgrade_history'), 'utf8').catch(() => '');
  const versions = [...history.matchAll(/"version"\s*:\s*"([^"]+)"/g)];
  return newestSeries(versions.map((match) => seriesOf(match[1])));
}
