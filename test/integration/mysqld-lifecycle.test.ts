import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { access, mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { getPriority } from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { isEmptyGtids, parseGtidSet } from '@radondb/api';
import { MYSQLD_NICENESS, MysqldStartError } from '@radondb/mysql/server';
import { MysqldStateError } from '../../agent/src/ha/mysqld/errors.ts';
import { RelayWriteback } from '../../agent/src/ha/mysqld/files/relay-writeback.ts';
import { StartMarker } from '../../agent/src/ha/mysqld/files/start-marker.ts';
import { BASE_FILE, mysqldLayout } from '../../agent/src/ha/mysqld/layout.ts';
import { MysqldServerAdapter } from '../../agent/src/ha/mysqld/mysqld-server.ts';
import { START_HOOKS as hooks } from '../../agent/src/running-features.ts';
import { DISCONNECTED } from '../support/mysql/disconnected.ts';
import {
  eventually,
  findRealMysqld,
  freeze,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
} from '../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf } from '../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const OFFLINE = 3032;

describe('the life of a mysqld', { skip }, () => {
  let sandbox: MysqldSandbox;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
  });
  after(async () => await sandbox?.close());

  it('is initialised without a binlog, started closed, and has executed nothing', async () => {
    const member = await sandbox.member('fresh');
    const { server, directory } = member;
    assert.equal(await server.hasData(), false);
    await server.initialise(NEVER);
    assert.equal(await server.hasData(), true);
    assert.deepEqual(
      (await readdir(directory)).filter((name) => name.startsWith('mysql.')),
      [],
      'nothing is left beside the data, the file with passwords least of all',
    );
    await assert.rejects(server.initialise(NEVER), MysqldStateError);
    const onDisk = await server.scan();
    assert.ok(isEmptyGtids(onDisk.binlog));

    await server.start(NEVER);
    assert.equal(server.state, 'up');
    const seen = await server.sql.observe();
    assert.equal(seen.executed.toString(), '');
    assert.equal(seen.offline, true);
    assert.equal(seen.superReadOnly, true);
    assert.equal(seen.applierRunning, false);
    assert.equal(seen.connections, 0);
    assert.deepEqual(seen.unsafeSettings, []);
    await server.sql.ping(1_000);
    // Whatever the agent asks of every member must do on one without a source too.
    assert.equal(await server.sql.stopReceiver(1_000), true);
    await server.sql.startApplier();
    assert.equal(await server.sql.applyUpTo(parseGtidSet(`${seen.serverUuid}:1`), 1_000), true);
    assert.equal(
      await server.sql.waitExecuted(seen.executed, { deadlineMs: 1_000, signal: NEVER }),
      true,
    );
    await server.sql.resetReplica();
    assert.equal(await server.sql.isQuiet(), true);
    assert.deepEqual(await server.sql.longTransactions(0), []);
    const admin = await adminOf(sandbox, member);
    const roots = "SELECT GROUP_CONCAT(account_locked) FROM mysql.user WHERE user = 'root'";
    assert.equal(await answerOf(admin, roots), 'Y', 'root is locked');
    await admin.end();
    assert.deepEqual(await server.sql.accountsThatBypassFence(), []);
    await server.kill();
  });

  it('has not stopped cleanly if the disk did not take a relay log: nobody may hear of that again (I8)', async () => {
    const { config, server, directory } = await sandbox.running('failing-disk');
    assert.equal(await server.stop(20_000), 'clean');
    const data = path.join(directory, 'mysql');
    let asked = 0;
    const disk = new RelayWriteback(data, async () => {
      asked += 1;
      await Promise.reject(Object.assign(new Error('i/o error'), { code: 'EIO' }));
    });
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const again = new MysqldServerAdapter(config, sandbox.credentials, log, {
      hooks,
      writeback: disk,
    });
    try {
      await again.start(NEVER);
      await writeFile(path.join(data, 'relay-log.000001'), Buffer.alloc(2 ** 20));
      await writeFile(path.join(data, 'relay-log.index'), './relay-log.000001\n');
      await eventually('written back while it runs', async () => asked > 0);
      assert.equal(await again.stop(20_000), 'killed');
    } finally {
      await again.kill();
      await again.sql.close();
    }
  });

  it('begins a new log when it is long, and keeps the one before', async () => {
    const { server, directory } = await sandbox.running('talks');
    const logs = path.join(directory, 'logs');
    await server.rotateErrorLog();
    assert.deepEqual(await readdir(logs), ['mysqld.log']);
    await server.rotateErrorLog(1);
    assert.match(await readFile(path.join(logs, 'mysqld.log.1'), 'utf8'), /ready for connections/u);
    assert.equal(await server.stop(20_000), 'clean');
    assert.match(await readFile(path.join(logs, 'mysqld.log'), 'utf8'), /Shutdown complete/iu);
  });

  it('ends without waiting for its own agent, nor for a replica', async () => {
    const [primary, replica] = await sandbox.cluster(['ends', 'follows']);
    assert.ok(primary !== undefined && replica !== undefined);
    // One that runs comes again within milliseconds, now and then just before the end: then mysqld takes 2 s more.
    await freeze(replica.server.pid!);
    await primary.server.sql.shut(10_000);
    assert.equal(await primary.server.stop(20_000), 'clean');
    const log = await readFile(path.join(primary.directory, 'logs/mysqld.log'), 'utf8');
    const [, end = ''] = log.split('Received SHUTDOWN');
    assert.match(end, /Shutdown complete/u);
    // The first it says after 2 seconds, the second after 8.
    assert.doesNotMatch(end, /Forcing close of thread|Stop semi-sync binlog_dump/u);
    await replica.server.kill();
  });

  it('is seen to close when somebody else asks it to end, long before its end', async () => {
    const { server } = await sandbox.running('asked');
    assert.equal(await server.isClosing(), false);
    let isUp = true;
    server.onExit(() => {
      isUp = false;
    });
    process.kill(server.pid ?? 0, 'SIGTERM');
    await eventually('closes', async () => await server.isClosing());
    assert.ok(isUp);
    await server.kill();
  });

  it('is not seen to close when only its socket file is removed', async () => {
    const { server, directory } = await sandbox.running('tidied');
    await rm(path.join(directory, 'mysql/mysqld.sock'));
    assert.equal(await server.isClosing(), false);
    await server.kill();
  });

  it('refuses clients while it is closed and lets them in when it is opened', async () => {
    const { server, client } = await sandbox.running('door');
    const { application } = sandbox.credentials;
    await server.sql.configureSource(0);
    await server.sql.allowWrites();
    await server.sql.ensureApplicationAccount(application);
    await assert.rejects(client(application.user, application.password), { errno: OFFLINE });
    await server.sql.open();
    const connection = await client(application.user, application.password);
    assert.equal((await server.sql.observe()).connections, 1);
    await server.sql.shut(1_000);
    await assert.rejects(connection.query('SELECT 1'), DISCONNECTED);
    assert.equal((await server.sql.observe()).connections, 0);
    await assert.rejects(server.sql.allowReadOnlyClients(), { code: 'UNSAFE_SERVER' });
    assert.equal(await server.sql.denyWrites(1_000), true);
    await server.sql.allowReadOnlyClients();
    const reader = await client(application.user, application.password);
    await assert.rejects(reader.query('CREATE TABLE shop.t (id INT)'), { errno: 1290 });
    await server.kill();
  });

  it('leaves its agent the processor: every thread of it has a higher niceness', async () => {
    const { server } = await sandbox.running('yields');
    const own = getPriority();
    const others: string[] = [];
    for (const thread of await readdir(`/proc/${server.pid}/task`)) {
      if (getPriority(Number(thread)) !== own + MYSQLD_NICENESS)
        others.push(await readFile(`/proc/${server.pid}/task/${thread}/comm`, 'utf8'));
    }
    // InnoDB's page cleaner takes the highest priority for itself where the system lets it (as root).
    assert.deepEqual(
      others.filter((name) => !name.startsWith('ib_pg_flush')),
      [],
    );
    await server.kill();
  });

  it('shows no password on a command line, in the log or in a file beside the data', async () => {
    const { server, directory } = await sandbox.running('secret');
    const secrets = [sandbox.credentials.agent.password, sandbox.credentials.replication.password];
    const commandLine = await readFile(`/proc/${server.pid}/cmdline`, 'utf8');
    const log = await readFile(path.join(directory, 'logs', 'mysqld.log'), 'utf8');
    for (const secret of secrets) {
      assert.ok(!commandLine.includes(secret));
      assert.ok(!log.includes(secret));
    }
    await server.kill();
  });

  it('tells of an exit once, with a growing generation', async () => {
    const { server } = await sandbox.running('exits');
    const exits: unknown[] = [];
    server.onExit((exit) => exits.push(exit));
    await server.kill();
    assert.equal(server.state, 'down');
    await server.start(NEVER);
    assert.equal(await server.stop(30_000), 'clean');
    assert.deepEqual(exits, [
      { code: null, signal: 'SIGKILL', generation: 1 },
      { code: 0, signal: null, generation: 2 },
    ]);
    await server.kill();
  });

  it('leaves nothing that counts as data when an initialise is given up', async () => {
    const { server, directory } = await sandbox.member('given-up');
    const controller = new AbortController();
    const initialising = server.initialise(controller.signal);
    while (!(await readdir(directory)).includes('mysql.new-initialise'))
      await new Promise(setImmediate);
    controller.abort();
    await assert.rejects(initialising, { name: 'AbortError' });
    assert.equal(await server.hasData(), false);
    assert.deepEqual(
      (await readdir(directory)).filter((name) => name.startsWith('mysql')),
      [],
    );
  });

  it('reports the kill of a shutdown that times out, and of a canceled start', async () => {
    const { server } = await sandbox.running('reasons');
    const reasons = [];
    server.onKill((reason) => reasons.push(reason));
    assert.equal(await server.stop(1), 'killed-and-synced');
    const cancel = new AbortController();
    const starting = server.start(cancel.signal);
    while (server.pid === null) await new Promise(setImmediate);
    cancel.abort();
    await assert.rejects(starting, { name: 'AbortError' });
    assert.deepEqual(reasons, ['ShutdownTimedOut', 'StartCanceled']);
  });

  it('kills a mysqld that outlived its agent before it reads or starts its files', async () => {
    const member = await sandbox.running('leftover');
    const pid = member.server.pid;
    const successor = member.again();
    assert.equal(successor.pid, null);
    await successor.scan();
    await assert.rejects(access(`/proc/${pid}/exe`), { code: 'ENOENT' });
    await successor.start(NEVER);
    assert.notEqual(successor.pid, pid);
    await assert.rejects(successor.scan(), MysqldStateError);
    await successor.kill();
  });

  it('starts when the number of a killed mysqld belongs to somebody else now, as in a container that starts anew', async (t) => {
    const { server, directory } = await sandbox.running('number');
    await server.kill();
    const somebody = spawn('sleep', ['60']);
    t.after(() => somebody.kill());
    await writeFile(path.join(directory, 'mysql/mysqld.sock.lock'), `${somebody.pid}\n`);
    await server.start(NEVER);
    assert.equal(server.state, 'up');
    await server.kill();
  });

  it('says why a start failed, and forbids a rewind from then on until a start has come up', async () => {
    const { server, config } = await sandbox.running('blocked');
    await server.kill();
    const marker = new StartMarker(mysqldLayout(config.directory).startsFile);
    assert.equal(await marker.unfinishedStarts(), 0);
    const squatter = createServer();
    await new Promise<void>((resolve) =>
      squatter.listen(config.listen.mysql.port, '127.0.0.1', resolve),
    );
    try {
      await assert.rejects(server.start(NEVER), (error: unknown) => {
        assert.ok(error instanceof MysqldStartError);
        assert.match(error.message, /port is in use/u);
        return true;
      });
    } finally {
      await new Promise((resolve) => squatter.close(resolve));
    }
    assert.equal(server.state, 'down');
    assert.ok((await marker.unfinishedStarts()) > 0);
    await server.start(NEVER);
    assert.equal(await marker.unfinishedStarts(), 0);
    await server.kill();
  });

  it('leaves no mysqld behind when the start fails after it came up', async () => {
    const { server, directory } = await sandbox.running('half');
    await server.kill();
    const base = path.join(directory, 'mysql', BASE_FILE);
    await rm(base, { force: true });
    await mkdir(base);
    await assert.rejects(server.start(NEVER), { code: 'EISDIR' });
    assert.deepEqual([server.state, server.pid], ['down', null]);
    await rmdir(base);
    await server.start(NEVER);
    assert.equal(server.state, 'up');
  });

  it('gets a new server_uuid when it is renewed', async () => {
    const { server } = await sandbox.running('uuid');
    const before_ = (await server.sql.content()).serverUuid;
    await server.kill();
    assert.equal((await server.scan()).serverUuid, before_);
    await server.renewServerUuid();
    const renewed = (await server.scan()).serverUuid;
    assert.notEqual(renewed, before_);
    await server.start(NEVER);
    assert.equal((await server.sql.content()).serverUuid, renewed);
    await server.kill();
  });
});
