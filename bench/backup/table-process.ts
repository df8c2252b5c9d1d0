/** Copies and compares the tables of `shop` in a process of its own, as a table restore does. */
import { ByteConnection } from '../../lib/mysql/src/client/index.ts';
import { limitGarbage } from '../../lib/mysql/src/sql/index.ts';
import { openSnapshot } from '../../lib/transfer/src/dump/snapshot.ts';
import { readDestination, resetSession } from '../../lib/transfer/src/tables/live.ts';
import { planTables } from '../../lib/transfer/src/tables/plan.ts';
import { StagedTables } from '../../lib/transfer/src/tables/staged-tables.ts';
import { APART } from '../../lib/transfer/src/tables/staging.ts';
import { wantedOf } from '../../lib/transfer/src/tables/wanted.ts';
import './peak-memory.ts';

limitGarbage(false);
const logins = JSON.parse(process.env['LOGINS'] ?? '');
const open = () => ByteConnection.open(logins.live);
const [scratch, live] = await Promise.all([ByteConnection.open(logins.scratch), open()]);
await resetSession(live);
const snapshot = await openSnapshot(scratch, ['shop']);
const destination = await readDestination(live, 'shop');
const plan = planTables(wantedOf({ database: 'shop' }), snapshot, [], destination, APART);
const staged = new StagedTables(scratch, live, plan, new AbortController().signal, open);
await live.run(`CREATE DATABASE \`${APART.schema}\``);
await live.run(`USE \`${APART.schema}\``);
await staged.create();
let hasCopied = false;
const timer = setInterval(() => {
  if (hasCopied || !staged.progress().startsWith('Comparing')) return;
  hasCopied = true;
  process.send?.('copied');
}, 25);
await staged.fill();
clearInterval(timer);
await Promise.all([scratch.end(), live.end()]);
process.stdout.write(String(staged.rows));
process.channel?.unref();
