/** Host restrictions through the proxies of a local cluster. Pods have their own test. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { admits } from '@radondb/api';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { accountFrom, connectFrom, PASSWORD } from '../../../support/mysql/login-from.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const [NEAR, FAR] = ['127.0.0.1', '127.0.0.9'];

describe('host restrictions', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, primary, ports] = Array.of();

  before(async () => {
    // Only an unencrypted session can survive a switchover.
    demo = new DemoCluster({}, { allowsPlaintext: true });
    await demo.ok('up', '--detach', '--timeout', '240s');
    const objects = declaredObjects(demo);
    await objects.user('near', PASSWORD, { hosts: [NEAR] });
    await objects.user('far', PASSWORD, { hosts: [FAR] });
    await objects.user('anyone', PASSWORD);
    await demo.whole();
    const { endpoints, members } = await demo.status();
    const portOf = (endpoint) => Number(endpoint.split(':')[1]);
    primary = { host: NEAR, port: portOf(endpoints.primary) };
    ports = [primary.port, portOf(endpoints.replicas), members[0].local.mysqlPort];
  });
  after(() => demo?.close());

  it('hold on every endpoint, with and without TLS, and after COM_CHANGE_USER', async () => {
    for (const port of ports)
      for (const tls of [true, false]) {
        const from = (address, ...users) =>
          accountFrom({ host: NEAR, port, from: address, tls }, ...users);
        assert.deepEqual(
          [
            ...[
              await from(FAR, 'near'),
              await from(NEAR, 'far'),
              await from(FAR, 'anyone', 'near'),
            ],
            ...[await from(NEAR, 'near'), await from(FAR, 'far'), await from(FAR, 'anyone')],
            await from(FAR, 'anyone', 'far'),
          ],
          ['1045', '1045', '1045', `near@${NEAR}`, `far@${FAR}`, 'anyone@%', `far@${FAR}`],
          `port ${port}, TLS ${tls}`,
        );
      }
  });

  it('are matched by the proxy as by mysqld', async () => {
    const hosts = [
      ...['127.0.0.%', '127.0.0._', '127.0.0.__', '%.9', '1%9', '127.0.1.%'],
      ...['127.0.0.8/29', '127.0.0.0/29', '127.0.0.0/8', '127.0.0.9/32'],
      ...['127.0.0.0/255.255.255.0', '127.0.0.0/255.255.255.248'],
    ];
    for (const [at, host] of hosts.entries()) {
      const user = `pattern${at}`;
      const { status, message } = await declaredObjects(demo).user(user, PASSWORD, {
        hosts: [host],
      });
      assert.equal(status, 'True', message);
      const account = await accountFrom({ ...primary, from: FAR, tls: true }, user);
      assert.equal(account, admits(host, FAR) ? `${user}@${host}` : '1045', host);
    }
  });

  it("keep the client's address in a session that a switchover moves", async (t) => {
    const { user, password } = await demo.login();
    const session = await connectFrom({ ...primary, from: FAR }, user, password);
    t.after(() => session.destroy());
    const ask = async () => (await session.query('SELECT @@server_id, USER()'))[0][0];
    const [server] = await ask();
    await demo.ok('switchover', 'demo');
    const [next, who] = await ask();
    assert.notEqual(next, server);
    assert.equal(who, `${user}@${FAR}`);
  });
});
