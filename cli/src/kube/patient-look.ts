/** Reads a cluster again and again while somebody waits for something. That the API server is away, or has too much to do, is no answer: the wait goes on until its time is up. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { ApiError, ApiUnreachableError } from '@radondb/kube';
import type { Terminal } from '../terminal.ts';
import { getCluster } from './clusters.ts';
import type { KubeAccess } from './connect.ts';

const AGAIN_AFTER_MS = 1_000;

/** @returns what is called for each look. @throws what getCluster throws */
export function patientLook(
  access: KubeAccess,
  terminal: Terminal,
  { name, waitMs }: { readonly name: string; readonly waitMs: number },
): () => Promise<MysqlCluster> {
  const end = performance.now() + waitMs;
  let isAway = false;
  return async () => {
    for (;;) {
      try {
        const cluster = await getCluster(access, name);
        isAway = false;
        return cluster;
      } catch (error) {
        if (!isTransient(error) || performance.now() > end) throw error;
        if (!isAway) terminal.err(`${name}: the API server is unreachable; still waiting\n`);
        isAway = true;
        await sleep(AGAIN_AFTER_MS);
      }
    }
  };
}

export function isTransient(error: unknown): boolean {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  if (cause instanceof ApiError) return cause.code === 429 || cause.code >= 500;
  // A login that fails would only be asked for again and again.
  return cause instanceof ApiUnreachableError && cause.code !== 'CREDENTIALS';
}
