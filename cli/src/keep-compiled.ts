import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { userCacheDir } from '@radondb/binaries/cache';

/**
 * Keeps what Node compiles of the modules that are loaded from here on, in the user's cache: a command is there in half the time. Where nothing
 * can be kept, it just takes longer.
 */
export function keepCompiled(env: NodeJS.ProcessEnv): void {
  try {
    enableCompileCache(join(userCacheDir(env), 'compiled'));
  } catch {
    // A user without HOME and without an entry in /etc/passwd has no cache.
  }
}
