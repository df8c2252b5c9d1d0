#!/usr/bin/env -S node --conditions=@radondb/source
import { randomBytes } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { dropUnwritable } from '@radondb/api';
import {
  createKubeClient,
  createRuntimeMetrics,
  createTransport,
  NamespaceGroup,
  runElected,
} from '@radondb/kube';
import { connectByKubeconfig } from '@radondb/kube/kubeconfig';
/** The controller: wiring, signals and exit codes only. */
import { anySignal, ConfigError, loggedErr } from '@radondb/runtime';
import { type Logger, pino } from 'pino';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { compileSchemas } from './compile-schemas.ts';
import { readSettings, type Settings } from './config.ts';
import { runControllers } from './controller.ts';
import { startHealthServer } from './health-server.ts';
import { registerBackupMetrics } from './kinds/backup/metrics.ts';
import { registerConditionMetrics } from './kinds/cluster/status/metrics.ts';
import { registerVerifyMetrics } from './kinds/cluster/verify/metrics.ts';
import { registerCopyMetrics } from './kinds/second-store/metrics.ts';
import { createSources } from './sources.ts';
import { markUnmanagedClusters } from './unmanaged-clusters.ts';
import { keepWebhookCertificates } from './webhook-certificates.ts';

/** The exit code for an invalid configuration, which a restart does not fix (sysexits.h). */
const EX_CONFIG = 78;
const UNWRITTEN_LOG_BYTES = 1024 ** 2;
const LEASE = 'radondb-controller';

async function main(): Promise<number> {
  // Maglev takes about 140 MiB to compile the generated validator of a MysqlCluster.
  setFlagsFromString('--no-maglev');
  // By default, the heap may grow to several times the size of the caches between collections.
  setFlagsFromString('--heap-growing-percent=20');
  let settings: Settings;
  try {
    settings = readSettings(process.argv.slice(2), process.env);
  } catch (error) {
    if (!(error instanceof ConfigError) && !(error instanceof TypeError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return EX_CONFIG;
  }
  const output = dropUnwritable(pino.destination({ dest: 1, maxLength: UNWRITTEN_LOG_BYTES }));
  const err = pino.stdSerializers.wrapErrorSerializer(loggedErr);
  const base = { instance: settings.instance };
  const logger = pino({ level: settings.logLevel, base, serializers: { err } }, output);
  const stop = new AbortController();
  for (const name of ['SIGTERM', 'SIGINT'] as const)
    process.once(name, () => stop.abort(new Error(`${name} was received`)));
  try {
    await run(settings, logger, stop.signal);
    return 0;
  } catch (error) {
    logger.fatal({ err: error }, 'the controller is exiting after an error');
    return 1;
  }
}

async function run(settings: Settings, logger: Logger, quit: AbortSignal): Promise<void> {
  const { operator, instance, listen } = settings;
  compileSchemas();
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  const metrics = createRuntimeMetrics(registry);
  const transport = createTransport(await connectByKubeconfig(settings.kubeconfig));
  const client = createKubeClient({ transport, observer: metrics.calls });
  const { watchNamespace, watchNamespaces, webhookCertificates } = settings;
  const namespaces = watchNamespace === null ? watchNamespaces : [watchNamespace];
  const group = namespaces && new NamespaceGroup(namespaces);
  // Stale caches would keep clusters Ready. After a restart, that namespace counts as not managed.
  const revoked = group !== null && watchNamespaces !== null ? group.revoked : null;
  revoked?.addEventListener('abort', () =>
    logger.error({ err: revoked.reason }, 'the controller is exiting to reload its namespaces'),
  );
  const stop = revoked === null ? quit : anySignal(quit, revoked);
  const sources = createSources({
    client,
    logger,
    observer: metrics.reflectors,
    ...(group && { group }),
  });
  for (const reflector of sources.reflectors) metrics.watchReflector(reflector);
  registerBackupMetrics(registry, sources);
  registerCopyMetrics(registry, sources);
  registerConditionMetrics(registry, sources);
  registerVerifyMetrics(registry, sources);
  const health = await startHealthServer({
    ...listen,
    registry,
    logger,
    isReady: () => sources.hasSynced,
  });
  logger.info({ port: health.port }, 'controller runs');
  // A replica that is not the leader also fills its caches, so that it can take over at once.
  const over = new AbortController();
  const following = sources.run(over.signal);
  try {
    await runElected({
      client,
      stop,
      logger,
      lease: { namespace: operator.namespace, name: LEASE },
      identity: `${instance}_${randomBytes(4).toString('hex')}`,
      onLeaderChange: ({ isMe }) => metrics.setLeading(LEASE, isMe),
      work: async (term) => {
        const fenced = createKubeClient({ transport, guard: term, observer: metrics.calls });
        const done = new AbortController();
        const signal = anySignal(stop, term.signal, done.signal);
        const certificates =
          webhookCertificates === 'self'
            ? keepWebhookCertificates({
                namespace: operator.namespace,
                transport,
                guard: term,
                signal,
                logger,
              })
            : null;
        const isForbidden = (namespace: string): boolean => group?.isForbidden(namespace) === true;
        const marking =
          watchNamespaces &&
          markUnmanagedClusters(
            { client: fenced, logger, namespaces: watchNamespaces, isForbidden },
            signal,
          );
        await runControllers({
          client: fenced,
          apiServerAheadMs: () => transport.serverAheadMs(),
          sources,
          operator,
          instance,
          logger,
          metrics,
          stop,
          fence: term.signal,
        });
        done.abort(new Error('the controllers have stopped'));
        await certificates;
        await marking;
      },
    });
  } finally {
    over.abort(new Error('the controller is shutting down'));
    await following;
    await health.close();
    transport.close();
  }
}

process.on('unhandledRejection', (error) => {
  // An unhandled rejection is a bug, and continuing would hide it.
  process.stderr.write(
    `unhandled rejection: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  );
  process.exit(70);
});
process.exitCode = await main();
// Idle sockets must not keep the process alive.
setTimeout(() => process.exit(), 200).unref();
