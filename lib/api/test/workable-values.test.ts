/** Values that can never work are converted, or refused unless the stored object has them. */
import assert from 'node:assert/strict';
import { BlockList } from 'node:net';
import { test } from 'node:test';
import * as fc from 'fast-check';
import * as api from '../src/index.ts';
import { aCluster, aUser } from './builders.ts';

const RUNS = { seed: 1, numRuns: 300 };
const fields = ({ problems }) => problems.map((it) => it.field);
const withBlock = (cidr, ...except) => ({
  networkPolicy: { clients: [{ ipBlock: { cidr, except } }] },
});
const EXCEPT = 'spec.networkPolicy.clients[0].ipBlock.except[0]';

for (const [spec, field] of [
  [withBlock('10.0.0.0/16', '10.1.0.0/24'), EXCEPT],
  [withBlock('10.0.0.0/16', '10.0.0.0/16'), EXCEPT],
  [withBlock('10.0.0.0/16', '10.0.0.0/8'), EXCEPT],
  [withBlock('::/0', '10.0.0.0/8'), EXCEPT],
  [{ mysql: { config: { max_connections: 10 } } }, 'spec.mysql.config.max_connections'],
])
  test(`only a cluster that has ${JSON.stringify(spec)} may keep it`, () => {
    assert.deepEqual(fields(api.validateMysqlCluster(aCluster(spec))), [field]);
    assert.deepEqual(fields(api.validateMysqlClusterUpdate(aCluster(), aCluster(spec))), [field]);
    const scaled = aCluster({ ...spec, replicas: 5 });
    assert.deepEqual(fields(api.validateMysqlClusterUpdate(aCluster(spec), scaled)), []);
  });

for (const [spec, field] of [
  ...[
    'O=Shop, CN=web',
    'O = Shop, CN = web',
    'subject=CN=web',
    'web',
    'CN=a+O=b',
    '/CN = web',
    'XY=1',
  ].map((subject) => [{ tls: { subject } }, 'spec.tls.subject']),
  [{ tls: { issuer: 'my-ca' } }, 'spec.tls.issuer'],
  ...['10.0.0.5/16', '10.0.0.5/255.255.0.0', '0.0.0.0/0', '0.0.0.0/0.0.0.0'].map((host) => [
    { hosts: [host] },
    'spec.hosts[0]',
  ]),
])
  test(`only an account that has ${JSON.stringify(spec)} may keep it`, () => {
    assert.deepEqual(fields(api.validateMysqlUser(aUser(spec))), [field]);
    assert.deepEqual(fields(api.validateMysqlUserUpdate(aUser(), aUser(spec))), [field]);
    const edited = aUser({ ...spec, keepOldPassword: '2h' });
    assert.deepEqual(fields(api.validateMysqlUserUpdate(aUser(spec), edited)), []);
  });

test('a network with host bits is accepted with a warning that names its meaning', () => {
  const { problems, warnings } = api.validateMysqlCluster(
    aCluster(withBlock('10.0.0.5/16', '10.0.1.0/24')),
  );
  assert.deepEqual(problems, []);
  assert.deepEqual(warnings, [
    {
      field: 'spec.networkPolicy.clients[0].ipBlock.cidr',
      message: 'is applied as the network 10.0.0.0/16',
    },
  ]);
});

test('the canonical network has the addresses of the written one', async () => {
  const group = fc.oneof(fc.constant(0), fc.nat(0xfffe)).map((it) => it.toString(16));
  const v6 = fc.array(group, { minLength: 8, maxLength: 8 }).map((it) => it.join(':'));
  for (const [family, addresses, width] of [
    ['ipv4', fc.ipV4(), 32],
    ['ipv6', v6, 128],
  ] as const)
    await fc.assert(
      fc.property(addresses, fc.nat(width), (address, bits) => {
        const network = api.canonicalNetwork(`${address}/${bits}`);
        const [first, length] = network.split('/');
        const list = new BlockList();
        list.addSubnet(address, bits, family);
        assert.ok(list.check(first, family) && Number(length) === bits, network);
        assert.equal(api.canonicalNetwork(network), network);
        if (family === 'ipv6') assert.equal(new URL(`http://[${first}]`).hostname, `[${first}]`);
      }),
      RUNS,
    );
  assert.equal(api.canonicalNetwork('::ffff:a00:5/112'), '10.0.0.0/16');
  assert.equal(api.canonicalNetwork('fd00::1:0:0:1/80'), 'fd00::1:0:0:0/80');
});

test('a converted distinguished name is ASCII, and is not converted again', async () => {
  const unit = fc.constantFrom('CN=', 'O=', ',', '/', '\\', '+', ' ', 'ö', 'C3', 'a', '=');
  await fc.assert(
    fc.property(fc.constantFrom('CN=', '/CN='), fc.string({ unit }), (start, rest) => {
      const name = api.onelineName(start + rest);
      if (name === null) return;
      assert.match(name, /^\/[ -~]+$/);
      assert.equal(api.onelineName(name), name);
    }),
    RUNS,
  );
});

test('a restore keeps the few connections of its source', () => {
  const spec = {
    mysql: { config: { max_connections: 20 } },
    bootstrap: { restore: { from: { cluster: { name: 'shop' } } } },
  };
  assert.deepEqual(api.validateMysqlCluster(aCluster(spec)).problems, []);
});

test('the hosts that MySQL can match are accepted', () => {
  const hosts = ['10.0.0.0/8', '10.0.0.5/32', '10.00.4.0/22', '10.1.0.0/255.255.0.0', '10.0.0.5'];
  assert.deepEqual(api.validateMysqlUser(aUser({ hosts })).problems, []);
});
