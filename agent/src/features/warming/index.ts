/** Keeps the buffer pool of a replica ready for a promotion. */
import type { Feature } from '../../feature.ts';
import { hotTablesHandler } from './survey.ts';
import { warmPool } from './warm-pool.ts';

export const warming: Feature = {
  tasks: [warmPool],
  create: ({ context }) => ({ handlers: { hotTables: hotTablesHandler(context) } }),
};
