import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { lostIn } from '../../src/ha/mysqld/process/recovery-check.ts';

const prepared = (xid: string) => ({ xid, to: 'prepared' }) as const;
const ended = (xid: string) => ({ xid, to: 'ended' }) as const;

suite('XA transactions that a binlog leaves prepared', () => {
  test('count as lost if the server lacks them, even with a single formatID', () => {
    const file = [prepared('3:61:'), prepared('3:62:')];
    assert.equal(lostIn(file, ['3:61:', '3:62:']), 0);
    assert.equal(lostIn(file, ['3:61:']), 1);
  });

  test('do not count as lost after they end, unless their XID is prepared again', () => {
    const file = [prepared('3:61:'), ended('3:61:')];
    assert.equal(lostIn(file, []), 0);
    assert.equal(lostIn([...file, prepared('3:61:')], []), 1);
  });
});
