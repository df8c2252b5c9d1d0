/** The cost of a recovery proof beside that of a verification. Usage: prove.ts [ROWS] */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { formatBytes } from '../../lib/api/src/index.ts';
import { proveRecovery } from '../../lib/backup/src/job/prove.ts';
import { verifyBackup } from '../../lib/backup/src/job/verify.ts';
import { openBackedUpServer } from '../../test/support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';

const BATCH = 1_000;
const rows = Number(process.argv[2] ?? 1_000_000);
assert.ok(rows > 0 && rows % BATCH === 0, `ROWS must be a multiple of ${BATCH}`);
const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);

/** Of this process and of the servers that it has stopped. */
function cpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(' ').slice(13, 17);
  return fields.reduce((sum, ticks) => sum + Number(ticks) / 100, 0);
}

const source = await openBackedUpServer(found.installation);
try {
  await source.write('CREATE TABLE shop.t (id INT PRIMARY KEY, k INT, c CHAR(120), pad CHAR(60))');
  for (let done = 0; done < rows; done += BATCH)
    await source.write(`INSERT INTO shop.t
      WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < ${BATCH})
      SELECT ${done} + i, i, HEX(RANDOM_BYTES(60)), REPEAT('x', 60) FROM n`);
  await source.write('FLUSH NO_WRITE_TO_BINLOG BINARY LOGS');
  await source.archive({ purged: await source.executed() });
  await source.backUp('first');
  for (let done = 0; done < rows; done += BATCH)
    await source.write(
      `UPDATE shop.t SET k = k + 1 WHERE id > ${done} ORDER BY id LIMIT ${BATCH / 10}`,
    );
  const { id, data } = await source.backUp('second');
  await source.archive();
  process.stdout.write(`${rows} rows, ${formatBytes(data.bytes)} of files\n`);
  const get = source.store.get.bind(source.store);
  let bytes = 0;
  source.store.get = async function* (key, call) {
    for await (const chunk of get(key, call)) {
      bytes += chunk.length;
      yield chunk;
    }
  };
  for (const task of [verifyBackup, proveRecovery]) {
    const [startMs, startCpu, startBytes] = [performance.now(), cpuSeconds(), bytes];
    const result = await task(source.job, id, { place: source.place, keyDir: undefined });
    assert.match(result.outcome, /^(Verified|Proven)$/, result.message);
    const [seconds, cpu] = [(performance.now() - startMs) / 1_000, cpuSeconds() - startCpu];
    process.stdout.write(
      `${task.name}: ${seconds.toFixed(1)} s, ${cpu.toFixed(1)} s of CPU, ${formatBytes(bytes - startBytes)} downloaded\n`,
    );
  }
} finally {
  await source.sandbox.close();
}
