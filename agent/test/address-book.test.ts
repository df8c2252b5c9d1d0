import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, test } from 'node:test';
import { AddressBook } from '../src/ha/cluster/address-book.ts';

const NAME = 'demo-1.demo-members.shop.svc';

describe('the address book', () => {
  test('resolves a name once and caches the address', async () => {
    const asked: string[] = [];
    const book = new AddressBook({
      ask: async (name) => {
        asked.push(name);
        return '10.0.0.1';
      },
    });
    assert.equal(book.of(NAME), NAME);
    assert.deepEqual(await Promise.all([lookUp(book, NAME), lookUp(book, NAME)]), [
      '10.0.0.1',
      '10.0.0.1',
    ]);
    assert.equal(await lookUp(book, NAME), '10.0.0.1');
    assert.deepEqual(asked, [NAME]);
    assert.equal(book.of(NAME), '10.0.0.1');
  });

  test('runs one lookup at a time while DNS does not answer', async () => {
    let silent = 0;
    const book = new AddressBook({
      ask: () => {
        silent += 1;
        return new Promise(() => {});
      },
    });
    for (const name of ['a', 'b', 'c', 'd', 'e'])
      for (let i = 0; i < 9; i += 1) void book.ask(name);
    await new Promise(setImmediate);
    assert.equal(silent, 1);
    book.heard('e', '10.0.0.5');
    assert.equal(await lookUp(book, 'e'), '10.0.0.5');
  });

  test('learns the new address of a member, and keeps it when DNS fails', async () => {
    const book = new AddressBook({ ask: () => Promise.reject(new Error('EAI_AGAIN')) });
    await assert.rejects(lookUp(book, NAME), /EAI_AGAIN/);
    book.heard(NAME, '10.0.0.1');
    book.heard(NAME, '::ffff:10.0.0.2');
    await assert.rejects(book.ask(NAME), /EAI_AGAIN/);
    assert.equal(await lookUp(book, NAME), '10.0.0.2');
  });

  test('a restarted agent uses the saved addresses while DNS is unavailable', async () => {
    let earlier = {};
    const before = new AddressBook({ onChange: (known) => (earlier = known) });
    before.heard(NAME, '10.0.0.1');
    before.heard('other', '10.0.0.9');
    assert.deepEqual(earlier, { [NAME]: '10.0.0.1', other: '10.0.0.9' });
    const silent = { ask: () => new Promise<never>(() => {}), patienceMs: 1 };
    const anew = new AddressBook({ earlier, ...silent });
    assert.equal(await lookUp(anew, NAME), '10.0.0.1');
    anew.heard(NAME, '10.0.0.2');
    assert.equal(await lookUp(anew, NAME), '10.0.0.2');
    const answers = { ask: async () => '10.0.0.3', patienceMs: 3_600_000 };
    assert.equal(await lookUp(new AddressBook({ earlier, ...answers }), NAME), '10.0.0.3');
  });

  test('continues after a failed lookup', async () => {
    const answers = [Promise.reject(new Error('EAI_AGAIN')), Promise.resolve('10.0.0.3')];
    const book = new AddressBook({
      ask: () => answers.shift() ?? Promise.reject(new Error('asked again')),
    });
    await assert.rejects(book.ask('a'), /EAI_AGAIN/);
    assert.equal(await book.ask('b'), '10.0.0.3');
  });

  test('does not resolve IP addresses', async () => {
    const book = new AddressBook({ ask: () => Promise.reject(new Error('nobody is asked')) });
    book.heard('127.0.0.1', '10.0.0.1');
    assert.equal(book.of('127.0.0.1'), '127.0.0.1');
    assert.equal(await book.ask('127.0.0.1'), '127.0.0.1');
  });

  test('works as the lookup function of a socket', async (t) => {
    const server = createServer((socket) => socket.end('hello')).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close());
    const book = new AddressBook({ ask: () => Promise.reject(new Error('nobody is asked')) });
    book.heard(NAME, '127.0.0.1');
    const { port } = server.address() as AddressInfo;
    const socket = connect({ host: NAME, port, lookup: book.lookup });
    const [data] = (await once(socket, 'data')) as [Buffer];
    assert.equal(data.toString(), 'hello');
  });
});

function lookUp(book: AddressBook, name: string): Promise<string> {
  return new Promise((resolve, reject) => {
    book.lookup(name, {}, (error, address) => {
      if (error === null) resolve(String(address));
      else reject(error);
    });
  });
}
