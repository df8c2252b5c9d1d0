import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BinlogEventReader } from '../../src/binlog/event-reader.ts';
import type { BinlogEvent } from '../../src/binlog/event-types.ts';
import { LogBuilder } from './log-builder.ts';

function read(bytes: Buffer, portion: number) {
  const reader = new BinlogEventReader('log.000001');
  const events: BinlogEvent[] = [];
  for (let at = 0; at < bytes.length; at += portion)
    for (const event of reader.push(bytes.subarray(at, at + portion)))
      events.push({ ...event, body: Buffer.from(event.body) });
  return { events, end: reader.end() };
}

describe('events of a binlog', () => {
  const log = new LogBuilder().format().previous([]);
  for (let number = 1; number <= 20; number += 1) log.transaction(number);
  log.taggedGtid(1, 'shop').query('CREATE TABLE a (b INT)', { ddlXid: true });
  const { bytes } = log;

  it('are the same for any chunk size', () => {
    const whole = read(bytes, bytes.length);
    assert.equal(whole.events.length, 104);
    for (const portion of [1, 7, 19, 100, 1_000])
      assert.deepEqual(read(bytes, portion), whole, `portions of ${portion}`);
  });

  it('stop at a damaged event, whichever byte is damaged', () => {
    const { events } = read(bytes, bytes.length);
    for (const [index, event] of events.entries()) {
      // It says whether there are checksums at all.
      if (index === 0) continue;
      const at = event.offset + event.size - 5;
      const damaged = Buffer.from(bytes.subarray(0, event.offset + event.size));
      damaged.writeUInt8(damaged.readUInt8(at) ^ 0x10, at);
      for (const portion of [damaged.length, 13]) {
        const found = read(damaged, portion);
        assert.equal(found.events.length, index);
        const end = { kind: 'torn', size: damaged.length, offset: event.offset };
        assert.deepEqual(found.end, { ...end, contradicts: false });
      }
    }
  });
});
