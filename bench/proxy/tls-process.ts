/** The proxy that terminates TLS, or a plain relay that does the same, in a process of its own. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { TlsMaterial } from '../../lib/agent-client/src/index.ts';
import type { InspectSessionsAnswer } from '../../lib/api/src/agent-protocol.ts';
import type { Route } from '../../lib/api/src/index.ts';
import { createProxy, RouteTable, type Termination } from '../../lib/proxy/src/index.ts';
import {
  acceptTls,
  readPacket,
  send,
  serverContext,
  startTls,
} from '../../lib/proxy/src/protocol/index.ts';

const HOST = '127.0.0.1';

const [{ isRelay, tls, route }] = (await once(process, 'message')) as [
  { readonly isRelay: boolean; readonly tls: TlsMaterial; readonly route: Route },
];
const routes = new RouteTable(route);
const answers: ((answer: InspectSessionsAnswer) => void)[] = [];
const termination: Termination = {
  tls: () => tls,
  serverName: 'member',
  inspect: (member, ids) => {
    process.send?.({ member, ids });
    return new Promise((resolve) => answers.push(resolve));
  },
  locate: () => Promise.reject(new Error('the benchmark cancels nothing')),
};

const ownContext = serverContext(tls.cert, tls.key, 'TLSv1.2');
const secureContext = createSecureContext({ ca: tls.ca });

async function relay(client: Socket): Promise<void> {
  const server = connect({ host: HOST, port: route.primary?.port ?? 0, noDelay: true });
  send(client, (await readPacket(server)).payload, 0);
  send(server, (await readPacket(client)).payload, 1);
  const front = acceptTls(client, ownContext);
  front.pipe(await startTls(server, { secureContext })).pipe(front);
}

async function listen(): Promise<{ readonly port: number }> {
  if (isRelay) {
    const server = createServer({ noDelay: true }, (client) => void relay(client));
    await once(server.listen(0, HOST), 'listening');
    return server.address() as AddressInfo;
  }
  return await createProxy({
    ...{ listen: { host: HOST, port: 0 }, kind: 'primary', routes },
    log: { debug() {}, info() {}, warn() {} },
    termination: () => termination,
  }).start();
}

process.on('message', (message: Route | InspectSessionsAnswer) => {
  if ('epoch' in message) routes.set(message);
  else answers.shift()?.(message);
});
process.once('disconnect', () => process.exit(0));
process.send?.(await listen());
