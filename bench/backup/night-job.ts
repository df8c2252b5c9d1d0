/** Runs one task of a night with the code of the given tree, and prints what it has used. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

const { root, task, id, settings, mounts, timeline, place, donor, memoryBytes, disk } = await json(
  process.stdin,
);
const load = (file: string) => import(join(root, 'lib/backup/src', file));
const [{ openStore }, { takeBackup }, { verifyBackup }, { proveRecovery }] = await Promise.all(
  ['store/open-store.ts', 'job/take-backup.ts', 'job/verify.ts', 'job/prove.ts'].map(load),
);

const store = await openStore(settings, mounts);
const [get, put] = [store.get.bind(store), store.put.bind(store)];
let sentBytes = 0;
async function* counted(chunks) {
  for await (const chunk of chunks) {
    sentBytes += chunk.length;
    yield chunk;
  }
}
store.get = (key, call) => counted(get(key, call));
store.put = (key, body, call) => put(key, body instanceof Uint8Array ? body : counted(body), call);

const procFile = (path: string): string => {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
};
const servers = () => procFile(`self/task/${process.pid}/children`).split(' ').filter(Boolean);

/** The CPU time is that of this process and of its servers, whether running or ended. */
function usage() {
  const ticks = ['self', ...servers()].flatMap((pid) =>
    procFile(`${pid}/stat`).split(' ').slice(13, 17),
  );
  const state = readFileSync(disk);
  const [singleReads, readBytes, writtenBytes] = [0, 8, 16].map((at) =>
    Number(state.readBigInt64LE(at)),
  );
  const cpuSeconds = ticks.reduce((sum, it) => sum + Number(it) / 100, 0);
  const seconds = performance.now() / 1_000;
  return { seconds, cpuSeconds, singleReads, readBytes, writtenBytes, sentBytes };
}

const phases = {};
let [current, before] = ['Starting', usage()];
const rowOf = (phase: string) => (phases[phase] ??= { peakMiB: 0 });
function enter(phase: string): void {
  const [row, now] = [rowOf(current), usage()];
  for (const name of Object.keys(now)) row[name] = (row[name] ?? 0) + now[name] - before[name];
  [current, before] = [phase, now];
}
setInterval(() => {
  const kib = ['self', ...servers()].map((pid) =>
    /^VmRSS:\s+(\d+)/m.exec(procFile(`${pid}/status`)),
  );
  const mib = kib.reduce((sum, it) => sum + Number(it?.[1] ?? 0) / 1024, 0);
  rowOf(current).peakMiB = Math.max(rowOf(current).peakMiB, mib);
}, 100).unref();

const job = {
  store,
  timeline,
  signal: new AbortController().signal,
  report: ({ phase }) => phase === current || enter(phase),
  serverMemory: async () => memoryBytes,
};
const source = {
  donor: async () => donor,
  check: async () => ({ verdict: 'settled', donorNeeded: false }),
};
const tasks = {
  backup: () => takeBackup(job, { owner: { name: id, uid: id } }, { place, source }),
  verify: () => verifyBackup(job, id, { place, keyDir: undefined, forProof: true }),
  prove: () => proveRecovery(job, id, { place, keyDir: undefined }),
};
const result = await tasks[task]();
enter('');
process.stdout.write(JSON.stringify({ result, phases }), () => process.exit());
