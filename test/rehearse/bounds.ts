/** What a site may use. The data stays small, so none of this may grow with time. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { restoreLayout } from '../../agent/src/ha/mysqld/files/restored-folders.ts';
import { processesOf } from '../chaos/process-check.ts';
import { addressOf, type Site, until } from '../support/sites/site.ts';

/** For one site of at most five voters and one reader. Memory is anonymous memory. */
const BOUNDS = {
  processes: 32,
  agentMiB: 150,
  otherMiB: 500,
  mysqldMiB: 1_000,
  agentFiles: 150,
  otherFiles: 200,
  mysqldFiles: 400,
  volumeMiB: 700,
  pods: 12,
  jobs: 6,
  persistentvolumeclaims: 10,
  secrets: 16,
  configmaps: 8,
  services: 8,
  backups: 12,
  restores: 1,
};
const OBJECTS = Object.keys(BOUNDS).slice(Object.keys(BOUNDS).indexOf('pods'));

export type Usage = Partial<Record<keyof typeof BOUNDS, number>>;

/** Raises the figures in `peaks` to the present use. */
export async function checkBounds(site: Site, peaks: Usage): Promise<void> {
  const note = (what: string, value: number, whose = '') => {
    peaks[what] = Math.max(peaks[what] ?? 0, Math.round(value));
    assert.ok(value <= BOUNDS[what], `${what} is ${value}, above ${BOUNDS[what]}. ${whose}`);
  };
  const processes = processesOf(site.runtime.data);
  note('processes', processes.length, processes.map(({ words }) => words.slice(0, 150)).join('\n'));
  for (const { pid, words } of processes) {
    const kind = words.includes('--cluster-config')
      ? 'agent'
      : /^\S*node /.test(words)
        ? 'other'
        : 'mysqld';
    const { kiB, files } = useOf(pid);
    note(`${kind}MiB`, kiB / 1024, words);
    note(`${kind}Files`, files, words);
  }
  const redoMiB = site.runtime.profile.settings === 'default' ? 0 : await addedRedoMiB(site);
  for (const { name, local } of (await site.status()).members) {
    // After a restore in place, the previous data directory is kept, with its own redo log.
    const copies = existsSync(restoreLayout(local.dataDir).undo) ? 2 : 1;
    // du fails if a file is deleted meanwhile, but still prints the sum.
    const { stdout } = await promisify(execFile)('du', ['-sm', local.dataDir]).catch((it) => it);
    note('volumeMiB', Number.parseInt(stdout, 10) - copies * redoMiB, name);
  }
  for (const kind of OBJECTS) {
    const names = (await site.list(kind)).map(({ metadata }) => metadata.name);
    note(kind, names.length, names.join(' '));
  }
}

/** The redo log is allocated at the start. A memory limit makes it larger than its default of 100 MiB. */
async function addedRedoMiB(site: Site): Promise<number> {
  const sql = 'SELECT @@innodb_redo_log_capacity AS bytes';
  const read = async () => {
    // The primary endpoint of a standby refuses connections.
    const [{ local }] = (await site.status()).members;
    return await site.session((it) => it.rows(sql), addressOf(local.mysqlAddress));
  };
  const [{ bytes }] = await until('the size of the redo log is read', read);
  return Number(bytes) / 2 ** 20 - 100;
}

function useOf(pid: number): { kiB: number; files: number } {
  try {
    const kiB = /RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0;
    return { kiB: Number(kiB), files: readdirSync(`/proc/${pid}/fd`).length };
  } catch {
    // The process has ended.
    return { kiB: 0, files: 0 };
  }
}
