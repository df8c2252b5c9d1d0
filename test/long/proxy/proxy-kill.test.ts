/** A KILL through a proxy ends no other session, although both servers give out the same IDs. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, afterEach, before, describe, it } from 'node:test';
import { basicLogin, logIn, readPacket, send } from '@radondb/proxy/protocol';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { ask, LIMITED, ProxiedPair } from '../../support/proxy/pair.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const pair = new ProxiedPair();
const REFUSED = { errno: 1094, message: /through the proxy/i };
const COM_PROCESS_KILL = 0x0c;
let ssl = null;

const standalone = (kind) => pair.proxy({ kind, termination: () => pair.termination });
const inMember = (kind) => pair.proxy({ kind, sessions: pair.termination });
const secure = (to, more = {}) => pair.connect(to, { ...LIMITED, ssl, ...more });
const plain = (to) => pair.connect(to, pair.application);
const idOf = (client) => ask(client, 'CONNECTION_ID()');
const offerReplica = () => pair.route({ replicas: [pair.target(1)] });

async function useId(index) {
  const client = await secure(pair.target(index));
  await client.end();
  return client.threadId;
}

/** Makes both servers give the same ID to their next connection. */
async function alignIds() {
  const last = [await useId(0), await useId(1)];
  const behind = last[0] < last[1] ? 0 : 1;
  while (last[0] !== last[1]) last[behind] = await useId(behind);
  return last[0] + 1;
}

/** Opens a session on each server, with the same ID. */
async function twins(first, second) {
  for (;;) {
    const id = await alignIds();
    const both = [await first(), await second()];
    if ((await idOf(both[0])) === id && (await idOf(both[1])) === id) return [id, ...both];
    for (const client of both) await client.end();
  }
}

/** Opens a session whose ID the other server has given to one that has ended. */
async function survivor(open, otherIndex) {
  const [id, client, ended] = await twins(open, () => secure(pair.target(otherIndex)));
  await ended.end();
  const count = `(SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_ID = ${id})`;
  await eventually('it has ended', async () => (await ask(pair.admins[otherIndex], count)) === 0);
  return [id, client];
}

/** mysql2 cannot send this command. @returns the error number, or 0 */
async function processKill({ host, port }, id) {
  const login = basicLogin(LIMITED.user);
  const { socket } = await logIn(connect({ host, port }), login, LIMITED.password, ssl);
  const payload = Buffer.from([COM_PROCESS_KILL, 0, 0, 0, 0]);
  payload.writeUInt32LE(id, 1);
  send(socket, payload, 0);
  const answer = (await readPacket(socket)).payload;
  socket.destroy();
  return answer[0] === 0 ? 0 : answer.readUInt16LE(1);
}

function readPort() {
  it('spares a writer that has the ID of a report on the replica', async () => {
    offerReplica();
    const [writes, reads] = [await standalone('primary'), await standalone('replicas')];
    const [id, writer, report] = await twins(
      () => secure(writes),
      () => secure(pair.target(1)),
    );
    await writer.query('BEGIN');
    const killer = await secure(reads);
    await killer.query('SHOW PROCESSLIST');
    for (const scope of ['', 'QUERY', 'CONNECTION']) {
      await assert.rejects(killer.query(`KILL ${scope} ${id}`), REFUSED);
      await assert.rejects(killer.execute(`KILL ${scope} ${id}`), REFUSED);
    }
    await Promise.all([writer.query('COMMIT'), report.ping()]);
  });

  it('spares the writer also when the report has ended', async () => {
    offerReplica();
    const [writes, reads] = [await standalone('primary'), await standalone('replicas')];
    const [id, writer] = await survivor(() => secure(writes), 1);
    await assert.rejects((await secure(reads)).query(`KILL ${id}`), REFUSED);
    await writer.ping();
  });

  it('finds a reader on another member, unless the ID is from a process list', async () => {
    const reads = await standalone('replicas');
    const [id, reader] = await survivor(() => secure(reads), 1);
    offerReplica();
    const lister = await secure(reads);
    await lister.query('SELECT ID FROM information_schema.PROCESSLIST');
    await assert.rejects(lister.query(`KILL ${id}`), REFUSED);
    await reader.ping();
    await (await secure(reads)).query(`KILL ${id}`);
    await reader.ended;
  });

  it('spares a reader that has the ID of a session without the proxy', async () => {
    const reads = await standalone('replicas');
    const [id, reader] = await twins(
      () => secure(reads),
      () => secure(pair.target(1)),
    );
    offerReplica();
    await assert.rejects((await secure(reads)).query(`KILL ${id}`), REFUSED);
    await reader.ping();
  });

  it('ends a report from the process list of its own replica', async () => {
    offerReplica();
    const killer = await secure(await standalone('replicas'));
    const [id, report] = await survivor(() => secure(pair.target(1)), 0);
    await killer.query('SHOW FULL PROCESSLIST');
    await killer.query(`KILL ${id}`);
    await report.ended;
  });
}

function otherForms() {
  it('cannot hide from the proxy', async () => {
    const writer = await secure(await standalone('primary'));
    const id = await idOf(writer);
    const reads = await standalone('replicas');
    const killer = await secure(reads, { multipleStatements: true });
    for (const sql of [
      `DO 0; KILL ${id}`,
      `/*!50000 KILL ${id} */`,
      `PREPARE s FROM 'KILL ${id}'; EXECUTE s`,
      `KILL ${id}`.padEnd(300_000),
    ])
      await assert.rejects(killer.query(sql), REFUSED);
    assert.equal(await processKill(reads, id), 1094);
    await Promise.all([writer.ping(), killer.ping()]);
  });

  it('reaches its session as COM_PROCESS_KILL from another member', async () => {
    const reads = await standalone('replicas');
    const reader = await secure(reads);
    offerReplica();
    assert.equal(await processKill(reads, reader.threadId), 0);
    await reader.ended;
  });

  it('is refused with an ID from the process list of the former primary', async () => {
    const killer = await secure(await standalone('primary'));
    await killer.query('SHOW PROCESSLIST');
    const [id, bystander] = await survivor(() => secure(pair.target(1)), 0);
    await pair.switchOver();
    await assert.rejects(killer.query(`KILL ${id}`), REFUSED);
    await killer.query('SHOW PROCESSLIST');
    await killer.query(`KILL ${id}`);
    await bystander.ended;
  });
}

function withoutTermination() {
  it('spares the session that has the former ID of a moved one', async () => {
    const writes = await inMember('primary');
    const [id, moved, bystander] = await twins(
      () => plain(writes),
      () => plain(pair.target(1)),
    );
    await pair.switchOver();
    const killer = await plain(await inMember('primary'));
    await assert.rejects(killer.query(`KILL ${id}`), REFUSED);
    await bystander.ping();
    await killer.query(`KILL ${await idOf(moved)}`);
    await moved.ended;
    await killer.query(`KILL ${id} + 0`);
    await bystander.ended;
  });

  it('spares a writer when the read port leads to the primary', async () => {
    const [writes, reads] = [await inMember('primary'), await inMember('replicas')];
    const [writer, reader, killer] = [await plain(writes), await plain(reads), await plain(reads)];
    await assert.rejects(killer.query(`KILL ${writer.threadId}`), REFUSED);
    await killer.query(`KILL ${reader.threadId}`);
    await Promise.all([reader.ended, writer.ping()]);
  });
}

describe('KILL', { skip }, () => {
  before(async () => {
    await pair.open(found.installation);
    ssl = { ca: pair.termination.tls().ca };
  });
  afterEach((t) => pair.reset(t));
  after(() => pair.sandbox?.close());

  describe('on the read port', readPort);
  describe('in other forms', otherForms);
  describe('through the proxy of a member', withoutTermination);
});
