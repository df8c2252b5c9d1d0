import assert from 'node:assert/strict';
import net from 'node:net';
import { describe, it } from 'node:test';
import type { Message } from '@radondb/raft';
import { EMPTY_CONF_STATE, message } from '@radondb/raft/core';
import type { TlsIdentity } from '@radondb/raft/node';
import { TestCluster, until } from '../driver/cluster.ts';
import { issue, opensslPresent } from './certificates.ts';
import { end, introduce } from './ends.ts';

const heartbeat = (from: number, to: number, readId = 0): Message =>
  message({ type: 'heartbeat', from, to, term: 1, readId });

describe('the TCP transport', () => {
  it('carries messages both ways, in order', async (t) => {
    const [a, b] = [await end(t, 1), await end(t, 2)];
    introduce(a, b);
    await until('both are up', () => a.up.length === 1 && b.up.length === 1);
    const entries = [{ index: 5, term: 1, type: 'normal', data: Uint8Array.of(1, 2, 3) }] as const;
    assert.ok(a.transport.send(message({ type: 'append', from: 1, to: 2, term: 1, entries })));
    for (let i = 1; i <= 100; i++) assert.ok(a.transport.send(heartbeat(1, 2, i)));
    assert.ok(b.transport.send(heartbeat(2, 1)));
    await until('all came', () => b.received.length === 101 && a.received.length === 1);
    assert.deepEqual(b.received[0]?.entries, entries);
    assert.deepEqual(
      b.received.slice(1).map(({ readId }) => readId),
      Array.from({ length: 100 }, (_, i) => i + 1),
    );
  });

  it('welcomes only the instance that the application admits', async (t) => {
    const admit = async ({ instance }) => {
      if (instance === undefined) throw new Error('no instance');
      return instance === 'real';
    };
    const a = await end(t, 1, { admit });
    for (const options of [{ instance: 'copy' }, {}]) {
      const copy = await end(t, 2, options);
      copy.transport.setPeers(new Map([[1, a.transport.address]]));
      await until('it is refused', () => copy.transport.refused.node > 0);
    }
    assert.equal(a.transport.peer(2).lastActiveAgoMs, null);
    const b = await end(t, 2, { instance: 'real' });
    introduce(a, b);
    await until('it can send', () => b.transport.send(heartbeat(2, 1)));
    await until('it came', () => a.received.length > 0);
  });

  it('reports a lost peer immediately, and reconnects when it returns', async (t) => {
    const a = await end(t, 1);
    const b = await end(t, 2);
    introduce(a, b);
    await until('up', () => a.up.length === 1);
    const port = Number(b.transport.address.split(':')[1]);
    await b.transport.close();
    await until('down', () => a.down.includes(2));
    // Of the two connections between them either may be the first to end.
    await until('nothing is taken', () => !a.transport.send(heartbeat(1, 2)));
    await until('nobody listens', () => a.transport.peer(2).gone === true);
    const again = await end(t, 2, { port });
    introduce(a, again);
    await until('up again', () => a.up.length === 2);
    assert.equal(a.transport.peer(2).gone, false);
    assert.ok(a.transport.send(heartbeat(1, 2)));
    await until('it came', () => again.received.length === 1);
  });

  it('sends a big snapshot on its own connection, and heartbeats meanwhile', async (t) => {
    const [a, b] = [await end(t, 1), await end(t, 2)];
    introduce(a, b);
    await until('up', () => a.up.length === 1);
    const snapshot = {
      index: 9,
      term: 1,
      confState: EMPTY_CONF_STATE,
      data: new Uint8Array(8 * 1024 * 1024),
    };
    assert.ok(a.transport.send(message({ type: 'snapshot', from: 1, to: 2, term: 1, snapshot })));
    for (let i = 0; i < 10; i++) a.transport.send(heartbeat(1, 2));
    await until('all came', () => b.received.length === 11);
    assert.equal(b.received[0]?.type, 'heartbeat');
    const big = b.received.find(({ type }) => type === 'snapshot');
    assert.equal(big?.snapshot?.data.length, snapshot.data.length);
  });

  it('refuses another cluster, another node and a disk that is not known, and counts them', async (t) => {
    const a = await end(t, 1);
    const stranger = await end(t, 2, { clusterId: 'other' });
    stranger.transport.setPeers(new Map([[1, a.transport.address]]));
    await until('refused', () => a.transport.refused.cluster > 0);
    const lost = await end(t, 2);
    lost.transport.setPeers(new Map([[7, a.transport.address]]));
    await until('refused', () => a.transport.refused.node > 0);
    const strict = await end(t, 3, { accept: false });
    const wiped = await end(t, 2);
    wiped.transport.setPeers(new Map([[3, strict.transport.address]]));
    await until('refused', () => strict.transport.refused.incarnation > 0);
    assert.deepEqual([stranger.up, lost.up, wiped.up], [[], [], []]);
  });

  const garbage: readonly (readonly [string, Buffer])[] = [
    ['garbage', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
    ['a frame that is too long', Buffer.from('ffffffff0000000001', 'hex')],
    ['a damaged frame', Buffer.from('000000020000000001ff', 'hex')],
    ['an empty frame', Buffer.from('000000000000000000', 'hex')],
  ];
  for (const [what, bytes] of garbage) {
    it(`closes a connection that sends ${what}`, async (t) => {
      const a = await end(t, 1);
      const [host, port] = a.transport.address.split(':');
      const socket = net.connect(Number(port), host);
      t.after(() => socket.destroy());
      socket.on('error', () => undefined);
      const closed = new Promise((resolve) => socket.once('close', resolve));
      socket.write(bytes);
      await closed;
      assert.equal(a.transport.refused.malformed, 1);
      assert.equal(a.received.length, 0);
    });
  }

  it('resolves host names with the lookup option', async (t) => {
    const asked: string[] = [];
    const lookup: net.LookupFunction = (name, options, done) => {
      asked.push(name);
      if (options.all === true) done(null, [{ address: '127.0.0.1', family: 4 }]);
      else done(null, '127.0.0.1', 4);
    };
    const [a, b] = [await end(t, 1, { lookup }), await end(t, 2)];
    const port = b.transport.address.split(':')[1];
    a.transport.setPeers(new Map([[2, `peer-2.nowhere.invalid:${port}`]]));
    await until('up', () => a.up.length === 1);
    assert.deepEqual(asked, ['peer-2.nowhere.invalid']);
  });

  it('drops what does not fit into the queue', async (t) => {
    const [a, b] = [await end(t, 1, { maxQueueBytes: 1000 }), await end(t, 2)];
    introduce(a, b);
    await until('up', () => a.up.length === 1);
    const sent = Array.from({ length: 100 }, () => a.transport.send(heartbeat(1, 2)));
    assert.ok(sent.includes(true) && sent.includes(false));
  });
});

const skip = opensslPresent()
  ? false
  : 'SKIPPED: the openssl command is needed to make certificates';

describe('mutual TLS', { skip }, () => {
  const named = (identities: Map<string, TlsIdentity>, name: string): TlsIdentity =>
    identities.get(name)!;

  it('connects three nodes with the same CA', async (t) => {
    const identities = issue(['1', '2', '3']);
    const checkPeer = (id: number, { subject }: { subject: { CN?: unknown } }) =>
      subject.CN === String(id) ? undefined : new Error('the certificate is of another node');
    const tls = (id: number): TlsIdentity => ({ ...named(identities, String(id)), checkPeer });
    const cluster = await TestCluster.start(t, { tls });
    await cluster.write(await cluster.follower(), 'over TLS');
    // Long enough to be sent in two parts, and to come in several.
    const long = 'long '.repeat(40_000);
    await cluster.write(await cluster.leader(), long);
    await cluster.write(await cluster.follower(), long);
  });

  it('refuses a certificate of another authority, of another node, and none at all', async (t) => {
    const ours = issue(['1', '2', '3']);
    const theirs = issue(['2']);
    const checkPeer: NonNullable<TlsIdentity['checkPeer']> = (id, { subject }) =>
      subject.CN === String(id) ? undefined : new Error('another node');
    const a = await end(t, 1, { tls: { ...named(ours, '1'), checkPeer } });
    const foreign = await end(t, 2, { tls: { ...named(theirs, '2'), ca: named(ours, '1').ca } });
    foreign.transport.setPeers(new Map([[1, a.transport.address]]));
    await until('the authority is refused', () => a.transport.refused.tls > 0);
    const before = a.transport.refused.tls;
    await foreign.transport.close();
    const liar = await end(t, 2, { tls: named(ours, '3') });
    liar.transport.setPeers(new Map([[1, a.transport.address]]));
    await until('the name is refused', () => a.transport.refused.tls > before);
    await liar.transport.close();
    const plain = await end(t, 2);
    const counted = a.transport.refused.tls;
    plain.transport.setPeers(new Map([[1, a.transport.address]]));
    await until('plain text is refused', () => a.transport.refused.tls > counted);
    assert.deepEqual([a.up, foreign.up, liar.up, plain.up], [[], [], [], []]);
  });

  it('reloads its certificate and CA without a restart', async (t) => {
    const first = issue(['1', '2']);
    const second = issue(['1', '2', '3'], 'the next authority');
    const [a, b] = [
      await end(t, 1, { tls: named(first, '1') }),
      await end(t, 2, { tls: named(first, '2') }),
    ];
    introduce(a, b);
    await until('both are up', () => a.up.length === 1 && b.up.length === 1);
    // As an operator does: trust both authorities, then change the certificates, on a running node.
    const both = `${named(first, '1').ca}${named(second, '1').ca}`;
    a.transport.reloadTls({ ...named(first, '1'), ca: both });
    b.transport.reloadTls({ ...named(second, '2'), ca: both });
    assert.ok(a.transport.send(heartbeat(1, 2)), 'the connection that stands goes on');
    await until('it came', () => b.received.length === 1);
    a.transport.reloadTls(named(second, '1'));
    const c = await end(t, 3, { tls: named(second, '3') });
    introduce(a, b, c);
    await until('a node of the new authority is taken', () => c.up.length === 2);
    await until('and is reached', () => a.up.includes(3) && b.up.includes(3));
    const old = await end(t, 2, { tls: { ...named(first, '2'), ca: both } });
    const refused = a.transport.refused.tls;
    old.transport.setPeers(new Map([[1, a.transport.address]]));
    await until('the old authority is refused', () => a.transport.refused.tls > refused);
    assert.deepEqual(old.up, []);
  });

  it('keeps its certificate if the new one is invalid', async (t) => {
    const identities = issue(['1', '2']);
    const a = await end(t, 1, { tls: named(identities, '1') });
    const { key } = named(identities, '2');
    assert.throws(
      () => a.transport.reloadTls({ ...named(identities, '1'), key }),
      /key values mismatch/,
    );
    assert.throws(
      () => a.transport.reloadTls({ ...named(identities, '1'), cert: 'no PEM' }),
      /no start line/,
    );
    const b = await end(t, 2, { tls: named(identities, '2') });
    introduce(a, b);
    await until('both are up', () => a.up.length === 1 && b.up.length === 1);
    const plain = await end(t, 3);
    assert.throws(() => plain.transport.reloadTls(named(identities, '1')), /without TLS/);
  });
});
