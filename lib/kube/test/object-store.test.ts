import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Entry, ObjectStore } from '../src/reflector/object-store.ts';
import { keep } from '../src/reflector/packed-entry.ts';

interface Thing {
  readonly owner: string;
}

function entry(key: string, uid: string, resourceVersion: string, owner = 'x'): Entry<Thing> {
  return { key, uid, resourceVersion, object: { owner } };
}

function aStore(): ObjectStore<Thing> {
  return new ObjectStore<Thing>({ owner: (thing) => [thing.owner] });
}

describe('the object store', () => {
  it('tells a re-created object from an updated one', () => {
    const store = aStore();
    store.put(entry('a', 'uid1', '1', 'old'));
    assert.deepEqual(
      store.put(entry('a', 'uid1', '2', 'new')).map((event) => event.type),
      ['updated'],
    );
    assert.deepEqual(
      store.put(entry('a', 'uid2', '3', 'newer')).map((event) => [event.type, event.object.owner]),
      [
        ['deleted', 'new'],
        ['added', 'newer'],
      ],
    );
  });

  it('emits no event for an unchanged object', () => {
    const store = aStore();
    store.put(entry('a', 'uid1', '1'));
    assert.deepEqual(store.put(entry('a', 'uid1', '1')), []);
    assert.deepEqual(store.replaceAll([entry('a', 'uid1', '1')]), []);
  });

  it('ignores the deletion of an earlier object with the same name', () => {
    const store = aStore();
    store.put(entry('a', 'uid2', '5'));
    assert.deepEqual(store.remove(entry('a', 'uid1', '6')), []);
    assert.equal(store.size, 1);
  });

  it('derives additions, deletions and updates from a complete list', () => {
    const store = aStore();
    store.replaceAll([entry('a', 'u1', '1'), entry('b', 'u2', '2'), entry('c', 'u3', '3')]);
    const events = store.replaceAll([
      entry('b', 'u2', '9'),
      entry('c', 'u4', '8'),
      entry('d', 'u5', '7'),
    ]);
    assert.deepEqual(
      events.map((event) => `${event.type} ${event.key}`),
      ['deleted a', 'updated b', 'deleted c', 'added c', 'added d'],
    );
  });

  it('finds objects by index, and drops unused index values', () => {
    const store = aStore();
    store.put(entry('a', 'u1', '1', 'x'));
    store.put(entry('b', 'u2', '2', 'x'));
    store.put(entry('a', 'u1', '3', 'y'));
    assert.deepEqual(store.byIndex('owner', 'x'), [{ owner: 'x' }]);
    assert.equal(store.byIndex('owner', 'y').length, 1);
    store.replaceAll([]);
    assert.deepEqual(store.byIndex('owner', 'x'), []);
    assert.throws(() => store.byIndex('none', 'x'), /there is no index none/);
  });

  it('parses an object stored as text lazily, and once per event', () => {
    let read = 0;
    const aText = (resourceVersion: string, owner: string): Entry<Thing> =>
      keep('as-text', {
        key: 'a',
        uid: 'u',
        resourceVersion,
        object: { owner },
      });
    const counted = (from: Entry<Thing>): Entry<Thing> => ({
      key: from.key,
      uid: from.uid,
      resourceVersion: from.resourceVersion,
      get object() {
        read += 1;
        return from.object;
      },
    });
    const store = new ObjectStore<Thing>();
    store.put(counted(aText('1', 'x')));
    const [event] = store.put(counted(aText('2', 'y')));
    assert.equal(read, 0);
    assert.ok(event?.type === 'updated');
    assert.deepEqual(
      [event.object, event.object, event.old],
      [{ owner: 'y' }, { owner: 'y' }, { owner: 'x' }],
    );
    assert.equal(read, 2);
    const [first, second] = [store.get('a'), store.get('a')];
    assert.deepEqual(first, { owner: 'y' });
    assert.notEqual(first, second, "what one reader does with it is no other reader's business");
  });
});
