#!/usr/bin/env -S node --conditions=@radondb/source
import { runWorker, type WorkerMain } from '@radondb/runtime/worker';
/**
 * `worker.mjs NAME`: the agent's child processes and the programs of Jobs. They are a separate
 * bundle so that their libraries cost the agent no memory.
 */
import { WORKERS } from './worker-table.ts';

const workers = new Map<string, () => Promise<{ main: WorkerMain<never> }>>(WORKERS);
const load = workers.get(process.argv[2] ?? '');
if (load === undefined) {
  process.stderr.write(`usage: worker.mjs ${[...workers.keys()].join(' | ')}\n`);
  process.exit(64);
}
// Open sockets must not keep a finished worker alive.
process.exit(await runWorker(load));
