/** Preloaded into the Job. It reads VmHWM, because a child inherits the maxRSS of its parent. */
import { readFileSync, writeSync } from 'node:fs';

process.on('exit', () => {
  const kib = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
  writeSync(2, `usage ${JSON.stringify({ peakMiB: kib / 1024 })}\n`);
});
