import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { suite, type TestContext, test } from 'node:test';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { MEMBER_PORTS } from '@radondb/api';
import {
  type CertificateSecrets,
  planCertificates,
  renewCertificates,
} from '../../../controller/src/certificates/certificates.ts';
import { converge } from '../../../controller/test/kinds/cluster/support/reconcile-once.ts';
import { World } from '../../../controller/test/kinds/cluster/support/world.ts';
import { createMemberClient, MemberError, type MemberTarget } from '../src/member-client.ts';

const CLUSTER = { name: 'demo', namespace: 'shop', members: ['demo-0', 'demo-1'] };
const NONE: CertificateSecrets = { authority: {}, members: {} };
const now = Date.now();
const secretsOf = async (): Promise<CertificateSecrets> =>
  await renewCertificates(
    CLUSTER,
    NONE,
    planCertificates(CLUSTER, NONE, { ms: now, isSettled: true }),
    now,
  );
const secrets = await secretsOf();
const OPTIONS = { signal: new AbortController().signal, timeoutMs: 10_000 };

let hosts = 0;

function materialOf(member: string, { members }: CertificateSecrets = secrets) {
  return { cert: members[`${member}.crt`], key: members[`${member}.key`], ca: members['ca.crt'] };
}

/** A fake agent API with scripted responses. */
async function anAgent(
  t: TestContext,
  answer: (request: IncomingMessage, response: ServerResponse) => void,
  member = 'demo-0',
): Promise<MemberTarget & { readonly server: Server }> {
  const { members, authority } = secrets;
  hosts += 1;
  const host = `127.89.${process.pid % 250}.${hosts}`;
  const server = createServer(
    {
      ...materialOf(member),
      requestCert: true,
      rejectUnauthorized: true,
      minVersion: 'TLSv1.3',
    },
    answer,
  );
  server.listen(MEMBER_PORTS.api, host);
  await once(server, 'listening');
  t.after(async () => {
    server.closeAllConnections();
    server.close();
    await once(server, 'close');
  });
  const identity = {
    ca: members['ca.crt'] ?? '',
    certificate: authority['operator.crt'] ?? '',
    key: authority['operator.key'] ?? '',
  };
  return { member: 'demo-0', cluster: 'shop/demo', host, identity, server };
}

const isMemberError =
  (code: string, words: RegExp) =>
  (error: unknown): boolean => {
    assert.ok(error instanceof MemberError, String(error));
    assert.equal(error.code, code);
    assert.match(error.message, words);
    return true;
  };

suite('the client of the agents', () => {
  test('authenticates as an operator and parses the report', async (t) => {
    const world = new World();
    await converge(world);
    const callers: string[] = [];
    const target = await anAgent(t, (request, response) => {
      callers.push(String((request.socket as TLSSocket).getPeerCertificate().subject.CN));
      response.end(JSON.stringify(world.report('demo-0')));
    });
    const client = createMemberClient();
    t.after(() => client.close());
    const report = await client.status(target, OPTIONS);
    assert.equal(report.state, 'primary');
    await client.status(target, OPTIONS);
    assert.deepEqual(callers, ['operator/controller', 'operator/controller']);
  });

  test('resumes the TLS session after its connection was closed', async (t) => {
    const world = new World();
    await converge(world);
    const seen: unknown[] = [];
    const { server, ...target } = await anAgent(t, (request, response) => {
      const socket = request.socket as TLSSocket;
      // The agent still identifies the caller.
      seen.push([socket.isSessionReused(), socket.getPeerCertificate().subject.CN]);
      response.setHeader('connection', 'close');
      response.end(JSON.stringify(world.report('demo-0')));
    });
    const client = createMemberClient();
    t.after(() => client.close());
    await client.status(target, OPTIONS);
    await client.status(target, OPTIONS);
    assert.deepEqual(seen, [
      [false, 'operator/controller'],
      [true, 'operator/controller'],
    ]);
  });

  test('verifies a certificate that has replaced a known one', async (t) => {
    const world = new World();
    await converge(world);
    const { server, ...target } = await anAgent(t, (_request, response) => {
      response.setHeader('connection', 'close');
      response.end(JSON.stringify(world.report('demo-0')));
    });
    const client = createMemberClient();
    t.after(() => client.close());
    await client.status(target, OPTIONS);
    const policy = { requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3' } as const;
    server.setSecureContext({ ...materialOf('demo-1'), ...policy } as SecureContextOptions);
    await assert.rejects(
      client.status(target, OPTIONS),
      isMemberError('UNREACHABLE', /not that of member\/demo-0/),
    );
    const other = await secretsOf();
    server.setSecureContext({ ...materialOf('demo-0', other), ...policy } as SecureContextOptions);
    await assert.rejects(
      client.status(target, OPTIONS),
      isMemberError('UNREACHABLE', /demo-0 does not answer/),
    );
    server.setSecureContext({ ...materialOf('demo-0'), ...policy } as SecureContextOptions);
    assert.equal((await client.status(target, OPTIONS)).member, 'demo-0');
  });

  test('rejects the certificate of another member', async (t) => {
    const target = await anAgent(t, (_request, response) => response.end('{}'), 'demo-1');
    const client = createMemberClient();
    t.after(() => client.close());
    await assert.rejects(
      client.status(target, OPTIONS),
      isMemberError('UNREACHABLE', /not that of member\/demo-0/),
    );
  });

  test('fails if either certificate is from another CA', async (t) => {
    const other = await secretsOf();
    const target = await anAgent(t, (_request, response) => response.end('{}'));
    const client = createMemberClient();
    t.after(() => client.close());
    for (const identity of [
      { ...target.identity, ca: other.members['ca.crt'] ?? '' },
      {
        ...target.identity,
        certificate: other.authority['operator.crt'] ?? '',
        key: other.authority['operator.key'] ?? '',
      },
    ])
      await assert.rejects(
        client.status({ ...target, identity }, OPTIONS),
        isMemberError('UNREACHABLE', /demo-0 does not answer/),
      );
  });

  test('passes on the error message of an agent', async (t) => {
    const target = await anAgent(t, (_request, response) => {
      response.writeHead(409);
      response.end(
        '{"code":"REFUSED","message":"a clone runs","details":["a clone runs","wait for it"]}',
      );
    });
    const client = createMemberClient();
    t.after(() => client.close());
    await assert.rejects(
      client.switchover(target, { to: null, timeoutMs: 1 }, OPTIONS),
      isMemberError('REFUSED', /demo-0: a clone runs \(wait for it\)/),
    );
  });

  for (const [what, text] of [
    ['no JSON', '<html>'],
    ['an error of another kind', '{"oops":1}'],
  ] as const)
    test(`a response that is ${what} is not quoted in the error`, async (t) => {
      const target = await anAgent(t, (_request, response) => {
        response.writeHead(500);
        response.end(text);
      });
      const client = createMemberClient();
      t.after(() => client.close());
      await assert.rejects(
        client.status(target, OPTIONS),
        isMemberError('BAD_ANSWER', /^demo-0 answers with HTTP status 500$/),
      );
    });

  test('accepts status 204 for a call without a result', async (t) => {
    const bodies: string[] = [];
    const target = await anAgent(t, (request, response) => {
      request.on('data', (chunk: Buffer) => bodies.push(chunk.toString()));
      request.on('end', () => response.writeHead(204).end());
    });
    const client = createMemberClient();
    t.after(() => client.close());
    await client.configure(target, { revision: 'r', config: { wait_timeout: 5 } }, OPTIONS);
    assert.deepEqual(JSON.parse(bodies.join('')), { revision: 'r', config: { wait_timeout: 5 } });
  });

  test('an unanswered call fails at its deadline, or with the reason of an abort', async (t) => {
    const target = await anAgent(t, () => {});
    const client = createMemberClient();
    t.after(() => client.close());
    await assert.rejects(
      client.status(target, { ...OPTIONS, timeoutMs: 50 }),
      isMemberError('UNREACHABLE', /no answer within 50 ms/),
    );
    const stop = new AbortController();
    const asked = client.status(target, { signal: stop.signal, timeoutMs: 60_000 });
    stop.abort(new Error('the lease is lost'));
    await assert.rejects(asked, /the lease is lost/);
  });
});
