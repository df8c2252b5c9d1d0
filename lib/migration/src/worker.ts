/** The child process that checks, copies or compares the source of a migration. */

import type { TableProgress } from '@radondb/api/agent-protocol';
import type { ServerLogin } from '@radondb/mysql/client';
import { compareServers, type EqualTables } from '@radondb/mysql/rows';
import type { SchemaSelection } from '@radondb/mysql/sql';
import type { WorkerContext } from '@radondb/runtime/worker';
import { checkSource } from './check/check-source.ts';
import { copySource } from './load/copy-source.ts';

export type MigrationInput = {
  readonly source: ServerLogin;
  readonly schemas?: SchemaSelection | undefined;
} & (
  | { readonly kind: 'check'; readonly target: Parameters<typeof checkSource>[1] }
  | { readonly kind: 'copy'; readonly target: ServerLogin; readonly maxBytesPerSecond?: number }
  | {
      readonly kind: 'compare';
      readonly target: ServerLogin;
      readonly load: number;
      readonly alreadyEqual: EqualTables;
    }
);

export type CompareMessage = TableProgress | { readonly equal: EqualTables };

const RETRY_RANGE_SECONDS = 600;

/** `copy` and `compare` send their progress as messages. `copy` also sends `{ note }`. */
export async function main(input: MigrationInput, context: WorkerContext): Promise<unknown> {
  const options = { signal: context.signal, onProgress: context.send, schemas: input.schemas };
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
      return await compareServers(input, {
        ...options,
        load: input.load,
        alreadyEqual: input.alreadyEqual,
        retrySeconds: RETRY_RANGE_SECONDS,
        onEqual: (equal) => context.send({ equal } satisfies CompareMessage),
      });
  }
}
