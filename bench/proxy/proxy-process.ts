/** The proxy in a process of its own. Tells its port, then its CPU time whenever it is asked. */
import { createProxy, type ProxyOptions } from '../../proxy/src/proxy.ts';
import { RouteTable } from '../../proxy/src/route-table.ts';

export interface Subject {
  readonly mysqlPort: number;
  /** Whether it listens to the sessions, so that they can move; otherwise it only copies. */
  readonly follows: boolean;
}

process.once('message', async ({ mysqlPort, follows }: Subject) => {
  const routes = new RouteTable();
  const primary = { member: 'demo-0', host: '127.0.0.1', port: mysqlPort };
  routes.set({ epoch: 1, open: true, primary, replicas: [] });
  const accounts = { passwordOf: async () => null, authority: async () => '' };
  const options: ProxyOptions = {
    ...{ listen: { host: '127.0.0.1', port: 0 }, kind: 'primary', routes },
    log: { debug() {}, info() {}, warn() {} },
  };
  const proxy = createProxy(follows ? { ...options, accounts } : options);
  const { port } = await proxy.start();
  process.send?.({ port });
  process.on('message', () => {
    const { user, system } = process.cpuUsage();
    process.send?.({ cpuMs: (user + system) / 1_000 });
  });
  process.once('disconnect', () => process.exit(0));
});
