/** MinIO, the S3 server that the backup tests and benchmarks run against. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { userCacheDir } from './cache.ts';
import { installFromConda } from './conda.ts';
import { findOnPath } from './on-path.ts';

const PACKAGE = 'minio-server=2025.01.20';

export const MINIO_MISSING = 'not on PATH or in the user cache; run npm run tools -- --minio';

export interface FoundMinio {
  readonly file: string;
  readonly from: 'RADONDB_MINIO' | 'PATH' | 'user cache';
}

export async function findMinio(env: NodeJS.ProcessEnv): Promise<FoundMinio | null> {
  const given = env['RADONDB_MINIO'];
  if (given !== undefined) return { file: given, from: 'RADONDB_MINIO' };
  const [onPath] = await findOnPath('minio', env);
  if (onPath !== undefined) return { file: onPath, from: 'PATH' };
  const file = join(userCacheDir(env), 'minio', 'bin', 'minio');
  return existsSync(file) ? { file, from: 'user cache' } : null;
}

/** Installs a missing MinIO from conda-forge into the user's cache. Resolves to why it cannot. */
export async function fetchMinio(env: NodeJS.ProcessEnv): Promise<string | null> {
  if ((await findMinio(env)) !== null) return null;
  const problem = await installFromConda(join(userCacheDir(env), 'minio'), [PACKAGE], env);
  return problem === null ? null : `Cannot install MinIO: ${problem}`;
}
