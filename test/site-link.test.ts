/** The link between two sites over real TLS, without mysqld. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { issueLinkKeys } from '@radondb/local-runtime/sites';
import * as fc from 'fast-check';
import { LinkKeys } from '../agent/src/ha/sites/keys.ts';
import { Profiles } from '../agent/src/ha/sites/profiles.ts';
import { splice } from '../agent/src/ha/sites/splice.ts';
import { eventually } from './support/mysql/mysqld-sandbox.ts';
import { aLink, linkedSites, WRITER } from './support/sites/linked-sites.ts';

async function twoSites(t) {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-link-'));
  const sites = await linkedSites(directory);
  t.after(async () => {
    await sites.close();
    await rm(directory, { recursive: true, force: true });
  });
  return { ...sites, directory };
}

/** The text of the MySQL error packet with which the tunnel answers. */
async function tunnelError({ link }, close = false) {
  const { host, port } = await link.openTunnel(WRITER);
  if (close) link.closeTunnel();
  const socket = connect({ host, port });
  const [packet] = await once(socket, 'data');
  socket.destroy();
  assert.equal(packet[4], 0xff);
  return packet.subarray(7).toString();
}

test('paired sites hear each other, and a silent peer makes the lag unknown', async (t) => {
  const { east, west } = await twoSites(t);
  assert.deepEqual(west.link.report().peer, { role: 'active', term: 1 });
  assert.equal(west.link.report().problem, null);
  assert.equal(west.link.password(), east.link.password());
  await east.close();
  await west.until('PeerUnreachable');
  west.clock.skipMs = 3_000;
  const { problem, lag, peer } = west.link.report();
  assert.match(problem.message, /Cannot reach east at 127\.0\.0\.1:\d+/);
  assert.deepEqual([lag, peer], [null, null]);
});

test('control requests share a connection', async (t) => {
  const { east, west } = await twoSites(t);
  let connections = 0;
  const relay = createServer((socket) => {
    connections += 1;
    splice(socket, connect(east.port, '127.0.0.1'));
  });
  t.after(() => relay.close());
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  west.config.sites.peer.address = `127.0.0.1:${relay.address().port}`;
  for (const _ of [1, 2, 3]) assert.equal(await west.ask(), 'LinkUp');
  assert.equal(connections, 1);
});

test("a site learns the other one's CAs, names and backups, and follows a change", async (t) => {
  const { east, west } = await twoSites(t);
  const hears = (ca) =>
    eventually(`west has ${ca}`, async () => {
      await west.ask();
      return west.link.report().peerProfile.ca === ca;
    });
  assert.deepEqual(west.link.report().peerProfile, {});
  east.config.sites.extraNames = ['db.example.com'];
  await writeFile(east.config.tls.caFile, 'first');
  await hears('first');
  await west.ask();
  const profile = { ca: 'first', extraNames: ['db.example.com'], hasBackups: false };
  assert.deepEqual(west.link.report().peerProfile, profile);
  await writeFile(join(east.config.directory, 'mysql-ca.crt'), 'second');
  await hears('second');
  const profiles = new Profiles(east.config);
  await profiles.refresh();
  const { digest } = profiles.answer({}).profile;
  assert.deepEqual(profiles.answer({ knownProfile: digest }), { profile: { digest } });
});

test('each mistake in the address or the Secret has a reason, and its repair needs no restart', async (t) => {
  const { east, west, keys } = await twoSites(t);
  const { peer } = west.config.sites;
  const { address } = peer;
  peer.address = undefined;
  assert.equal(await west.ask(), 'PeerAddressMissing');
  peer.address = `127.0.0.1:${west.port}`;
  assert.equal(await west.ask(), 'WrongPeer');
  peer.address = address;
  const [, ofAnotherPair] = await issueLinkKeys('east', 'west');
  for (const [files, reason] of [
    [ofAnotherPair, 'LinkKeysDiffer'],
    [keys[0], 'LinkSecretInvalid'],
    [{ ...keys[1], 'shared.key': 'f'.repeat(64) }, 'LinkKeysDiffer'],
    [{ ...keys[1], 'tls.key': keys[0]['tls.key'] }, 'LinkSecretInvalid'],
  ]) {
    await west.writeSecret(files);
    await west.until(reason);
  }
  await rm(join(west.config.link.folder, 'tls.crt'));
  await west.until('LinkSecretMissing');
  const fromWindows = Object.entries(keys[1]).map(([name, text]) => [
    name,
    `\uFEFF${text.replaceAll(/\r?\n/g, '\r\n')}\r\n`,
  ]);
  await west.writeSecret(Object.fromEntries(fromWindows));
  await west.until('LinkUp');
  east.config.sites.peer.name = 'north';
  await west.until('WrongPeer');
});

test('a tunnel is forwarded once, and its refusal reaches mysqld as an error', async (t) => {
  const { east, west, keys, directory } = await twoSites(t);
  assert.match(await tunnelError(west), /east refused the request: there is no primary/);
  assert.match(await tunnelError(west, true), /tunnel to the other site is closed/);
  const place = { host: '127.0.0.2', port: east.port, peerPort: west.port };
  const primary = await aLink(join(directory, 'east-1'), 'east', keys[0], place);
  t.after(() => primary.close());
  await primary.until('LinkUp');
  east.config.peers.push({ name: 'east-1', host: '127.0.0.2' });
  east.member.end = { kind: 'forward', member: 'east-1' };
  primary.member.end = { kind: 'refuse', why: 'epoch 1 has ended' };
  assert.match(await tunnelError(west), /epoch 1 has ended/);
  primary.config.peers.push({ name: 'east-0', host: '127.0.0.1' });
  primary.member.end = { kind: 'forward', member: 'east-0' };
  assert.match(await tunnelError(west), /the primary is changing/);
});

test('a tunnel tries the address again when the member behind it is down', async (t) => {
  const { east, west } = await twoSites(t);
  let connections = 0;
  const service = createServer((from) => {
    connections += 1;
    if (connections <= 2) from.resetAndDestroy();
    else splice(from, connect({ host: '127.0.0.1', port: east.port }));
  });
  await once(service.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void service.close());
  west.config.sites.peer.address = `127.0.0.1:${service.address().port}`;
  assert.match(await tunnelError(west), /east refused the request: there is no primary/);
  assert.equal(connections, 3);
});

test('a token opens only unchanged and with the key of its pair', async () => {
  const [east, west] = await issueLinkKeys('east', 'west');
  const [sealer, opener] = [new LinkKeys(east, 'east'), new LinkKeys(west, 'west')];
  const stranger = new LinkKeys({ ...west, 'shared.key': 'a'.repeat(64) }, 'west');
  const tokens = fc.record({ term: fc.nat(), to: fc.string(), gtids: fc.string() });
  const property = fc.property(tokens, fc.nat(), fc.string(), (token, position, noise) => {
    const text = sealer.seal(token);
    const at = position % text.length;
    assert.deepEqual(opener.open(`${text.slice(0, at)}\r\n  ${text.slice(at)}\n`), { ...token });
    assert.equal(opener.open(text.slice(0, at) + text.slice(at + 1)), null);
    assert.equal(stranger.open(text), null);
    assert.equal(opener.open(noise), null);
  });
  await fc.assert(property, { seed: 25 });
});
