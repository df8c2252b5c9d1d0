/** Servers start on a node whose fs.aio-max-nr is used up. A preloaded library stands in for that. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { initializeServer, lacksNativeAio, withPrivateServer } from '@radondb/mysql/server';
import { compile } from '../../chaos/compile.ts';
import { DemoCluster } from '../../support/cluster/radondb-command.ts';
import { noInterposedSandbox } from '../../support/faults/interposed-sandbox.ts';
import { findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

describe('without native asynchronous I/O', { skip: noInterposedSandbox }, () => {
  let [directory, library] = ['', ''];
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'radondb-no-aio-'));
    library = join(directory, 'no-aio.so');
    await compile('no-aio.c', library, ['-shared', '-fPIC']);
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it('the server of a Job starts, with few threads', async (t) => {
    const { mysqld, serverArgs } = (await findRealMysqld()).installation;
    const place = { directory, mysqld: { command: mysqld, setpriv: null }, serverArgs };
    const options = { folder: join(directory, 'data'), settings: {}, signal: NEVER };
    process.env['LD_PRELOAD'] = library;
    t.after(() => delete process.env['LD_PRELOAD']);
    await initializeServer(place, options);
    const [row] = await withPrivateServer(place, options, ({ sql }) =>
      sql.use({ what: 'test', deadlineMs: 20_000 }, (session) =>
        session.rows(`SELECT @@innodb_use_native_aio AS aio, VARIABLE_SOURCE AS source
          FROM performance_schema.variables_info WHERE VARIABLE_NAME = 'innodb_read_io_threads'`),
      ),
    );
    assert.deepEqual({ ...row }, { aio: 0, source: 'COMMAND_LINE' });
    assert.ok(lacksNativeAio(), 'the first start has failed');
  });

  it('a member starts, and the status says what to do', async (t) => {
    const demo = new DemoCluster({ LD_PRELOAD: library });
    t.after(() => demo.close());
    await demo.ok('up', '--detach', '--timeout', '300s');
    assert.equal(await demo.sql('SELECT @@innodb_use_native_aio'), '0');
    await demo.eventually('the condition', async () =>
      /raise fs\.aio-max-nr/.test(await demo.read('status', 'demo')),
    );
  });
});
