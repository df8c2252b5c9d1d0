import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { lostIn, suspectsIn } from '../../src/ha/mysqld/process/recovery-check.ts';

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

suite('the XA transactions that recovery can have lost', () => {
  const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
  const suspects = (changes, onServer, unfinished) => {
    const logged = changes.map((change, index) => ({
      ...change,
      gtid: { uuid: UUID, tag: '', number: index + 1 },
      laterCommits: changes.slice(index + 1).filter(({ to }) => to === 'ended').length,
    }));
    return String(suspectsIn(logged, onServer, unfinished)).replace(`${UUID}:`, '');
  };

  test('are the last commits, each with its XA PREPARE', () => {
    const file = [prepared('a'), ended('b'), prepared('c'), ended('c'), ended('a')];
    assert.deepEqual(
      [0, 1, 2].map((count) => suspects(file, [], count)),
      ['', '1:5', '1:3-5'],
    );
  });

  test('are neither uncommitted, nor still prepared on the server', () => {
    assert.equal(suspects([prepared('a'), prepared('b'), ended('b'), ended('c')], ['b'], 9), '4');
  });
});
