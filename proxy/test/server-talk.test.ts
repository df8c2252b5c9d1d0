import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { PacketReader, packetOf } from '../src/protocol/packet-reader.ts';
import { ServerTalk } from '../src/server-talk.ts';
import { aServer, DEADLINE_MS } from './fakes.ts';

const CAPABILITIES = 0x0088_8200;
const SAID = ['SET autocommit=1', 'SET time_zone=SYSTEM', 'SET unique_checks=0'];
const OK = (insertId: number): Buffer => Buffer.from([0, 0, insertId, 2, 0, 0, 0]);
const ERROR = Buffer.from('\xff\x12\x05#HY000No', 'latin1');

/** With a server that answers when it has heard as many statements as there are answers. */
async function aTalk(t: TestContext, answers: readonly Buffer[]) {
  const heard: string[] = [];
  const server = await aServer('a', {
    greet: false,
    onSocket: (socket) => {
      const reader = new PacketReader((bytes, start, end, _length, sequence) => {
        assert.equal(sequence, 0);
        heard.push(bytes.toString('latin1', start + 1, end));
        if (heard.length < answers.length) return;
        socket.write(Buffer.concat(answers.map((answer) => packetOf(answer, 1))));
      });
      socket.on('data', (chunk) => reader.push(chunk));
    },
  });
  const socket = connect(server.target);
  const talk = new ServerTalk(socket, DEADLINE_MS);
  t.after(async () => {
    talk.release();
    socket.destroy();
    await server.close();
  });
  return { talk, heard };
}

test('several statements are said before the first is answered', async (t) => {
  const { talk, heard } = await aTalk(t, [OK(1), OK(2), OK(3)]);
  const answers = await talk.askAll(SAID, CAPABILITIES);
  assert.deepEqual(heard, SAID);
  assert.deepEqual(
    answers.map(({ status }) => status),
    [2, 2, 2],
  );
});

for (const at of [0, 1, 2])
  test(`one that is refused is an error, whatever the others are: ${SAID[at]}`, async (t) => {
    const answers = [OK(1), OK(2), OK(3)].with(at, ERROR);
    const { talk } = await aTalk(t, answers);
    await assert.rejects(talk.askAll(SAID, CAPABILITIES), { errno: 1298 });
  });
