/** Runs one copy in a process of its own, as the agent's worker does. */
import { readFileSync } from 'node:fs';
import { copySource } from '../../lib/migration/src/load/copy-source.ts';

const logins = JSON.parse(process.env['LOGINS'] ?? '');
/** A process that is killed cannot report its memory at the end. */
const report = (message: object): void => {
  const kib = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
  process.send?.({ ...message, peakMiB: kib / 1024 });
};
const result = await copySource(logins, {
  signal: new AbortController().signal,
  onProgress: ({ phase, percent }) => report({ phase, percent }),
  onNote: (note) => report({ note }),
});
const { user, system } = process.cpuUsage();
process.stdout.write(JSON.stringify({ ...result, cpuSeconds: (user + system) / 1e6 }));
report({ result });
process.channel?.unref();
