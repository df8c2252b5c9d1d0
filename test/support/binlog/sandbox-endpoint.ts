/** The real process of the binlog endpoint beside a sandbox's mysqld, with the test as its agent. */

import { readBinlogAccounts } from '@radondb/mysql/accounts';
import { Sessions } from '@radondb/mysql/client';
import { binlogAccount } from '../../../agent/src/features/change-data-capture/binlog-account.ts';
import type {
  FromEndpoint,
  OtherMember,
} from '../../../agent/src/features/change-data-capture/messages.ts';
import { startWorker } from '../../../agent/src/workers/start-worker.ts';
import { freePorts } from '../machine/ports.ts';
import {
  DEADLINE_MS,
  eventually,
  type MysqldSandbox,
  type SandboxMember,
} from '../mysql/mysqld-sandbox.ts';

export async function startEndpoint(
  { credentials }: MysqldSandbox,
  { config, server }: SandboxMember,
  archive: unknown = null,
) {
  const [port] = await freePorts(1);
  const sessions = new Sessions({ ...config.listen.admin, ...credentials.agent });
  const stop = new AbortController();
  const heard: FromEndpoint[] = [];
  const told = { members: [] as OtherMember[], consumers: [] as unknown[] };
  const input = {
    listen: { host: '127.0.0.1', port },
    mysqld: config.listen.mysql,
    serverId: 1_000,
    tls: config.tls,
    account: binlogAccount(credentials.agent.password),
    archive,
  };
  const answer = async () => {
    const content = await server.sql.content().catch(() => null);
    worker.send({ kind: 'watermark', gtids: content && String(content.executed) });
  };
  const onMessage = (message: FromEndpoint) =>
    void (message.kind === 'read-watermark' ? answer() : heard.push(message));
  const worker = startWorker('binlog-endpoint', input, { signal: stop.signal, onMessage });
  const tell = async () => {
    const accounts = await sessions.use(
      { what: 'list', deadlineMs: DEADLINE_MS },
      readBinlogAccounts,
    );
    const { purged } = await server.sql.content();
    const [{ tlsVersions }] = await sessions.use({ what: 'TLS', deadlineMs: DEADLINE_MS }, (it) =>
      it.rows('SELECT @@tls_version AS tlsVersions'),
    );
    worker.send({ kind: 'situation', accounts, tlsVersions, purged: String(purged), ...told });
  };
  const timer = setInterval(() => void tell().catch(() => {}), 100);
  const close = async () => {
    clearInterval(timer);
    stop.abort();
    await worker.done.finally(() => sessions.close());
  };
  const listens = async () => heard.some((it) => it.kind === 'listening');
  await eventually('the endpoint listens', listens, 120_000).catch(close);
  return {
    port,
    pid: worker.pid!,
    heard,
    async tell(news: Partial<typeof told>) {
      Object.assign(told, news);
      await tell();
    },
    close,
  };
}
