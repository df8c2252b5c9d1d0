/** Connects `Settings` to the files of a pod and to its mysqld. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@radondb/runtime';
import { replaceFile } from '@radondb/runtime/files';
import type { AgentConfig } from '../../config/agent-config.ts';
import { podMyCnf } from '../../config/pod-config.ts';
import type { PodSettings } from '../../config/pod-settings.ts';
import { saveStartedConfig } from '../../config/started-with.ts';
import { validateConfig } from '../mysqld/process/validate-config.ts';
import { CheckedConfig } from './checked-config.ts';
import { readLastGood, saveLastGood } from './last-good.ts';
import { Settings } from './settings.ts';

/** Writes my.cnf with the settings that the spec asks for. */
export async function openSettings(
  pod: Omit<PodSettings, 'config' | 'credentials'>,
  config: AgentConfig,
  log: Logger,
): Promise<Settings> {
  const { cluster, place } = pod;
  const { directory, podFolder } = place;
  const { configFile } = config.mysqld;
  await mkdir(join(directory, 'agent'), { recursive: true });
  const lastGood = await readLastGood(directory, configFile);
  // Taken from the my.cnf that is replaced next.
  if (lastGood?.version === '') await saveLastGood(directory, lastGood).catch(() => {});
  await writeFile(configFile, pod.myCnf, { mode: 0o640 });
  const checked = new CheckedConfig({
    version: cluster.mysql.version,
    wanted: cluster.mysql.config,
    lastGood,
    write: async (settings) => {
      const myCnf = podMyCnf({ ...cluster, mysql: { ...cluster.mysql, config: settings } }, place);
      await replaceFile(configFile, myCnf, 0o640);
    },
    save: (accepted) => saveLastGood(directory, accepted),
    validate: () => validateConfig(config),
    log,
  });
  if (podFolder === null) return new Settings({ cluster, checked });
  return new Settings({
    cluster,
    checked,
    keep: (started) => saveStartedConfig(podFolder, started),
  });
}
