import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

const skip = withoutMinio || (await serverOfSeries('9.7')).skip;
const PROGRAM = join(import.meta.dirname, '../../../rehearse/main.ts');

it('passes a short rehearsal', { skip }, async () => {
  const args = ['--conditions=@radondb/source', PROGRAM, '--seed', '4', '--minutes', '4'];
  const output = await new Promise((resolve) => {
    execFile(process.execPath, args, { timeout: 850_000 }, (_, out, err) => resolve(out + err));
  });
  assert.match(output, /Seed 4 passed: ([2-9]|\d\d) rounds/, output);
});
