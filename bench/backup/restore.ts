/** Restores the newest backup with the restore engine, in a process that can be measured and killed. */
import { text } from 'node:stream/consumers';
import { storeMounts } from '../../lib/api/src/backup/index.ts';
import { restorePointOf } from '../../lib/api/src/index.ts';
import { readPlan, withRestoredData } from '../../lib/backup/src/restore/index.ts';
import { openStore } from '../../lib/backup/src/store/index.ts';

const { settings, timeline, place, folder } = JSON.parse(await text(process.stdin));
const say = (message: object) => process.stdout.write(`${JSON.stringify(message)}\n`);
const store = await openStore(settings, storeMounts(process.env));
const started = performance.now();
const seconds = () => (performance.now() - started) / 1_000;
const plan = await readPlan(store, timeline, restorePointOf({ end: 'backup' }));
const planned = seconds();
let transferSeconds = 0;
let isHalf = false;
const report = ({ phase, bytesDone, bytesTotal }) => {
  if (phase !== 'Downloading') transferSeconds ||= seconds() - planned;
  else if (!isHalf && bytesDone > bytesTotal / 2) {
    isHalf = true;
    say({ isHalf });
  }
};
const options = { place, folder, signal: new AbortController().signal, report };
await withRestoredData(store, plan, options, async () =>
  say({ seconds: seconds(), transferSeconds }),
);
store.close();
