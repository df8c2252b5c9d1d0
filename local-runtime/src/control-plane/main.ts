/**
 * The entry point of the control plane process, which reports its address to the parent over IPC.
 * If it exits, the members keep running and can still fail over and recover, and `radondb up`
 * restarts it.
 */
import { parseArgs } from 'node:util';
import { aborted, codeOf, messageOf } from '@radondb/runtime';
import type { ControlPlanePrograms } from '../kube/control-plane.ts';
import { createRuntimeLog } from '../log.ts';
import { type ControlPlane, startControlPlane } from './start.ts';

const { values } = parseArgs({
  options: {
    data: { type: 'string' },
    log: { type: 'string' },
    port: { type: 'string' },
    'service-network': { type: 'string' },
    manifests: { type: 'string' },
    kube: { type: 'string' },
  },
});
const { data, log: logFile, port = '0', 'service-network': serviceNetwork, manifests } = values;
if (
  data === undefined ||
  logFile === undefined ||
  serviceNetwork === undefined ||
  manifests === undefined
) {
  process.stderr.write(
    'usage: main.ts --data FOLDER --log FILE --service-network 127.X.Y --manifests FOLDER [--port PORT] [--kube PROGRAMS]\n',
  );
  process.exit(64);
}
const logger = createRuntimeLog(logFile, { sync: true });
const stop = new AbortController();
const ended = aborted(stop.signal);
for (const name of ['SIGTERM', 'SIGINT'] as const)
  process.once(name, () => stop.abort(new Error(`${name} was received`)));
process.once('disconnect', () => stop.abort(new Error('the local runtime has exited')));

let plane: ControlPlane;
try {
  plane = await startControlPlane({
    dataDir: data,
    port: Number(port),
    serviceNetwork,
    manifests,
    logger,
    ...(values.kube !== undefined && { kube: JSON.parse(values.kube) as ControlPlanePrograms }),
    signal: stop.signal,
  });
} catch (error) {
  process.send?.({ type: 'failed', message: messageOf(error), code: codeOf(error) });
  process.exit(1);
}
const { url, token, caPem, kubeconfigPath } = plane.api;
process.send?.({ type: 'ready', url, token, caPem, kubeconfigPath });
// Exit on failure. The parent restarts this process, which restarts the failed component.
const failed = await Promise.race([ended.then(() => null), plane.api.failed]);
if (failed !== null) logger.error({ failed }, 'the control plane failed and will restart');
await plane.close();
process.exit(failed === null ? 0 : 1);
