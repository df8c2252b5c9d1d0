/** The proxy of a checkout, as a separate process. It reports its port to the parent. */
import { once } from 'node:events';
import type { TlsMaterial } from '../../lib/agent-client/src/index.ts';
import type * as ProxyPackage from '../../lib/proxy/src/index.ts';
import { pathIn } from '../../test/compatibility/released.ts';

export interface Subject {
  readonly checkout: string;
  readonly mysqlPort: number;
  /** Null for the proxy of an agent, which passes TLS through. */
  readonly tls: TlsMaterial | null;
}

const HOST = '127.0.0.1';

process.once('disconnect', () => process.exit(0));
const [{ checkout, mysqlPort, tls }] = (await once(process, 'message')) as [Subject];
const { createProxy, RouteTable }: typeof ProxyPackage = await import(
  pathIn(checkout, 'lib/proxy/src/index.ts')
);
const primary = { member: 'demo-0', host: HOST, port: mysqlPort };
const noAgent = (): Promise<never> => Promise.reject(new Error('the benchmark has no agent'));
const termination = tls && {
  tls: () => tls,
  serverName: 'member',
  inspect: noAgent,
  locate: noAgent,
};
const proxy = createProxy({
  listen: { host: HOST, port: 0 },
  kind: 'primary',
  routes: new RouteTable({ epoch: 1, open: true, primary, replicas: [] }),
  log: { debug() {}, info() {}, warn() {} },
  accounts: { passwordOf: async () => null, authority: noAgent },
  ...(termination && { termination: () => termination }),
});
process.send?.(await proxy.start());
