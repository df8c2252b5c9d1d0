import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { listenHttps } from '../../src/http/listen.ts';
import { Authority, NO_OPENSSL } from './certificates.ts';

const options = { skip: NO_OPENSSL, timeout: 30_000 };

test(
  'a connection in its TLS handshake does not keep the agent from exiting',
  options,
  async (t) => {
    const authority = new Authority();
    t.after(() => authority.remove());
    const tls = authority.issue('member/demo-0');
    const [ca, cert, key] = [tls.caFile, tls.certFile, tls.keyFile].map((it) => readFileSync(it));
    const client = { ca, cert, key, checkServerIdentity: () => undefined };
    const stop = new AbortController();
    const { host, port, closed } = await listenHttps((_request, response) => response.end(), {
      host: '127.0.0.1',
      port: 0,
      tls,
      signal: stop.signal,
    });
    const late = connect(port, host);
    t.after(() => late.destroy());
    await once(late, 'connect');
    // Connections are accepted in order, so the server has the first one after this handshake.
    const other = connectTls({ ...client, host, port }).on('error', () => {});
    t.after(() => other.destroy());
    await once(other, 'secureConnect');

    stop.abort();
    const secure = connectTls({ ...client, socket: late });
    t.after(() => secure.destroy());
    await assert.rejects(once(secure, 'secureConnect'), { code: /ECONNRESET|EPIPE/ });
    await closed;
  },
);
