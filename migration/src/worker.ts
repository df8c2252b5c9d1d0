/** The child process that checks, copies or compares the source of a migration. */

import type { ServerLogin } from '@radondb/mysql/client';
import { compareServers } from '@radondb/mysql/rows';
import type { WorkerContext } from '@radondb/runtime/worker';
import { checkSource } from './check/check-source.ts';
import { copySource } from './copy/copy-source.ts';

export type MigrationInput = { readonly source: ServerLogin } & (
  | { readonly kind: 'check'; readonly target: Parameters<typeof checkSource>[1] }
  | { readonly kind: 'copy'; readonly target: ServerLogin; readonly maxBytesPerSecond?: number }
  | { readonly kind: 'compare'; readonly target: ServerLogin }
);

/** `copy` and `compare` send their progress as messages. `copy` also sends `{ note }`. */
export async function main(input: MigrationInput, context: WorkerContext): Promise<unknown> {
  const options = { signal: context.signal, onProgress: context.send };
  switch (input.kind) {
    case 'check':
      return await checkSource(input.source, input.target, context.signal);
    case 'copy': {
      const { maxBytesPerSecond } = input;
      return await copySource(input, {
        ...options,
        onNote: (note) => context.send({ note }),
        ...(maxBytesPerSecond && { maxBytesPerSecond }),
      });
    }
    case 'compare':
      return await compareServers(input, options);
  }
}
