#!/usr/bin/env -S node --conditions=@radondb/source
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TlsFiles } from '@radondb/agent-client';
import { isHeld } from '@radondb/api';
import { lockDirectory } from '@radondb/raft/node';
import { ConfigError, loggedErr, loggedError, messageOf } from '@radondb/runtime';
import { type Logger as Pino, pino } from 'pino';
import { Agent } from './agent.ts';
import { dropMallocSettings, readSettings, type Settings } from './config/config.ts';
import { openAddressBook } from './ha/cluster/address-file.ts';
import { Cluster } from './ha/cluster/cluster.ts';
import { foundingAlone, withDirectory } from './ha/cluster/directory.ts';
import { EventLoopMonitor } from './ha/cluster/event-loop.ts';
import { RaftAdmission } from './ha/cluster/raft-admission.ts';
import { openRaft } from './ha/cluster/raft-node.ts';
import { hold } from './ha/copy/hold.ts';
import { openMemberFile, untilAtHome } from './ha/copy/start.ts';
import { faultOf } from './ha/disk/disk-fault.ts';
import { VolumeStamps } from './ha/disk/volume-stamps.ts';
import { dropOutdatedRaftLog } from './ha/member/volume/rejoin.ts';
import { historyOf } from './ha/mysqld/files/pre-recovery-disk.ts';
import { InstalledSeries } from './ha/mysqld/installed-series.ts';
import { MysqldServerAdapter } from './ha/mysqld/mysqld-server.ts';
import { openSettings } from './ha/settings/open-settings.ts';
import { withSettings } from './ha/settings/settings.ts';
import { START_HOOKS } from './running-features.ts';
import { standardOutput } from './standard-output.ts';

/** The agent's entry point: wiring, signals and exit codes. In a pod, it is PID 1. */

/** From sysexits.h: the configuration is invalid, and a restart does not help. */
const EX_CONFIG = 78;
const FATAL_CODES = new Set(['CONFIG', 'MEMBER_FILE', 'CLUSTER_LOG_FORMAT']);
const clock = { monotonicMs: () => performance.now(), unixMs: () => Date.now() };

async function main(): Promise<number> {
  let settings: Settings;
  dropMallocSettings(process.env);
  try {
    settings = await readSettings(process.argv.slice(2), process.env);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return EX_CONFIG;
  }
  const { config } = settings;
  const log = pino(
    {
      level: settings.logLevel,
      base: { cluster: config.clusterName, member: config.member, type: 'agent' },
      serializers: { error: loggedError, err: pino.stdSerializers.wrapErrorSerializer(loggedErr) },
    },
    standardOutput(),
  );
  try {
    const reread = (): Promise<Settings> => readSettings(process.argv.slice(2), process.env);
    return await run(await untilAtHome(settings, reread, log), log);
  } catch (error) {
    return await fatal(config.directory, log, error);
  }
}

async function run(settings: Settings, log: Pino): Promise<number> {
  const { credentials, pod } = settings;
  const { directory } = settings.config;
  const series = new InstalledSeries(settings.config, pod?.cluster.mysql.version);
  const knowsSeries = series.refresh();
  // This instance only reads mysqld's files, before the cluster log is open.
  const stopped = new MysqldServerAdapter(settings.config, credentials, log, {
    hooks: START_HOOKS,
  });
  // Lock before member.json is replaced, because a force-deleted pod may still be writing to it.
  const own = join(directory, 'agent');
  await mkdir(own, { recursive: true });
  await lockDirectory(own);
  if (isHeld(pod?.cluster.separation)) {
    await hold(settings.config, stopped, log);
    return 0;
  }
  const file = await openMemberFile(settings, stopped, log);
  const cluster = new Cluster({ clock, log });
  const liveSettings = pod === null ? null : await openSettings(pod, settings.config, log);
  const founds = file.record.founds ?? null;
  const recovered =
    founds === null ? null : await historyOf(founds, stopped, file.record.followsSource);
  const withPeers = withDirectory(
    founds === null ? settings.config : foundingAlone(settings.config),
    cluster,
  );
  const config = liveSettings === null ? withPeers : withSettings(withPeers, liveSettings);
  const book = await openAddressBook(join(directory, 'agent', 'addresses.json'));
  const tls = new TlsFiles(config.tls, { log });
  const loop = new EventLoopMonitor(clock, log);
  await dropOutdatedRaftLog(file, directory);
  const stamps = await VolumeStamps.open(config);
  const admission = new RaftAdmission(config.clusterId);
  const raft = await openRaft(config, cluster.stateMachine, {
    admission,
    mayBegin: !file.record.hadData || founds !== null,
    tls,
    logger: log,
    lookup: book.lookup,
    onTick: () => loop.sample(),
  });
  const server = new MysqldServerAdapter(config, credentials, log, {
    hooks: START_HOOKS,
    guard: liveSettings?.guard,
  });
  await knowsSeries;
  const agent = new Agent({
    ...{ config, credentials, clock, log, file, cluster, raft, server, book, recovered },
    tls,
    series,
    admission,
    stamps,
    loop,
    identity: pod?.identity ?? null,
    ...(liveSettings === null ? {} : { settings: liveSettings }),
  });
  const stop = new AbortController();
  process.removeListener('SIGTERM', endEarly);
  const asked = new Promise<'switchover' | 'stop'>((resolve) => {
    // SIGTERM stops one pod, so a primary switches over first. SIGINT stops the whole cluster.
    process.once('SIGTERM', () => resolve('switchover'));
    process.once('SIGINT', () => resolve('stop'));
  });
  const failed = raft.failed;
  const running = agent.run(stop.signal);
  const end = await Promise.race([asked, failed, running.then(() => 'stop' as const)]);
  if (typeof end !== 'string') {
    log.fatal({ error: end.message }, 'the raft log failed; killing mysqld and exiting');
    await agent.onRaftFailure(end);
    throw end;
  }
  const first = end === 'switchover' ? '; a primary switches over first' : '';
  log.info({ signal: end }, `agent is shutting down${first}`);
  await agent.stop(end === 'switchover');
  stop.abort(new Error('the agent is shutting down'));
  await running;
  await raft.close();
  return 0;
}

/** Returns the exit code. An error that a restart cannot fix is also saved in fatal.json. */
async function fatal(directory: string, log: Pino, error: unknown): Promise<number> {
  const code = String((error as { code?: unknown }).code ?? 'UNEXPECTED');
  // Restarting the container does not mount the volume again.
  const isDiskFault = code === 'EIO' || code === 'EROFS';
  const message = isDiskFault ? faultOf(error).message : messageOf(error);
  log.fatal({ err: error, code }, 'agent is exiting after a fatal error');
  const final = isDiskFault || FATAL_CODES.has(code) || code.startsWith('RAFT_LOG_');
  if (!final) return 1;
  // The kubelet copies this file into the pod's status. It exists only in a container.
  await writeFile('/dev/termination-log', message, { flag: 'r+' }).catch(() => {});
  const folder = join(directory, 'agent');
  await mkdir(folder, { recursive: true }).catch(() => {});
  await writeFile(
    join(folder, 'fatal.json'),
    `${JSON.stringify({ code, message, atMs: Date.now() })}\n`,
  ).catch(() => process.stderr.write(`${message}\n`));
  return EX_CONFIG;
}

/** PID 1 ignores a signal that has no handler. During startup, there is nothing to shut down. */
function endEarly(): void {
  process.exit(143);
}

// The relay gate, its checkpoint, the writeback and the disk probe can each hold a thread for a
// slow sync. Raft and DNS must not wait behind them. libuv reads this at the first asynchronous
// file call.
process.env['UV_THREADPOOL_SIZE'] ??= '8';
process.on('SIGTERM', endEarly);
process.on('unhandledRejection', (error) => {
  // An unhandled rejection is a bug, after which the agent's state cannot be trusted.
  process.stderr.write(
    `unhandled rejection: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  );
  process.exit(70);
});
process.exitCode = await main();
// Connections to unreachable peers must not keep the process running.
setTimeout(() => process.exit(), 200).unref();
