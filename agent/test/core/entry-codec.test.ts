import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import * as fc from 'fast-check';
import { applyEntry, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import {
  ClusterLogFormatError,
  decodeEntry,
  decodeState,
  encodeEntry,
  encodeState,
} from '../../src/ha/core/entry-codec.ts';
import { anOpenCluster, anyEntry, revoke } from './builders.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

suite('the encoding of the cluster log', () => {
  test('round-trips every entry and state', async () => {
    await fc.assert(
      fc.property(fc.array(anyEntry(), { maxLength: 12 }), (entries) => {
        let state = EMPTY_CLUSTER;
        for (const entry of entries) {
          assert.deepEqual(decodeEntry(encodeEntry(entry)), entry);
          state = applyEntry(state, entry).state;
        }
        assert.deepEqual(decodeState(encodeState(state)), state);
      }),
    );
  });

  test('preserves unknown fields, which a newer agent may write during an upgrade', () => {
    const entry = { ...revoke(2), ofLater: [{ name: 'x', atMs: 1 }] };
    const read = decodeEntry(encodeEntry(entry));
    assert.deepEqual(read, entry);
    assert.equal(applyEntry(anOpenCluster(), read).applied, true);
  });

  for (const [what, data] of [
    ['invalid JSON', bytes('{')],
    ['invalid UTF-8', new Uint8Array([0xff, 0xfe])],
    ['a newer format', bytes('{"v":4,"entry":{"kind":"open"}}')],
    ['an unknown kind', bytes('{"v":1,"entry":{"kind":"merge"}}')],
    ['a missing entry', bytes('{"v":1}')],
    ['a snapshot', encodeState(anOpenCluster())],
  ] as const) {
    test(`decodeEntry throws on ${what}`, () => {
      assert.throws(() => decodeEntry(data), ClusterLogFormatError);
    });
  }

  test('only the snapshot of a read-only cluster has a format that older agents refuse', () => {
    const versionOf = (state) => JSON.parse(new TextDecoder().decode(encodeState(state))).v;
    const on = applyEntry(anOpenCluster(), { kind: 'read-only', readOnly: true }).state;
    const off = applyEntry(on, { kind: 'read-only', readOnly: false }).state;
    assert.deepEqual([versionOf(on), decodeState(encodeState(on)).readOnly], [3, true]);
    assert.deepEqual([versionOf(off), off], [1, anOpenCluster()]);
  });

  test('a snapshot without a state is refused', () => {
    assert.throws(() => decodeState(bytes('{"v":1,"state":{}}')), ClusterLogFormatError);
    assert.throws(() => decodeState(bytes('null')), ClusterLogFormatError);
  });
});
