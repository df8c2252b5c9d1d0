/** Real servers with something between them and their machine: a disk that stalls or is full, a clock that is wrong. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasCompiler, Interposer } from '../../chaos/interposer.ts';
import {
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

/** Why there are none here; false: there are. */
export const noInterposedSandbox: string | false =
  'reason' in found ? found.reason : hasCompiler() ? false : 'no C compiler here (cc)';

export interface InterposedSandbox {
  readonly interposer: Interposer;
  readonly sandbox: MysqldSandbox;
  /** The first is the primary. */
  readonly members: readonly SandboxMember[];
  close(): Promise<void>;
}

export async function openInterposedSandbox(
  names: readonly [string, ...string[]],
): Promise<InterposedSandbox> {
  assert.ok('installation' in found);
  const folder = await mkdtemp(join(tmpdir(), 'radondb-interposed-'));
  const interposer = await Interposer.build(folder);
  const sandbox = await openMysqldSandbox(found.installation);
  const close = async (): Promise<void> => {
    await sandbox.close();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    const members = await interposer.around(() => sandbox.cluster(names));
    return { interposer, sandbox, members, close };
  } catch (error) {
    await close();
    throw error;
  }
}
