/**
 * Notices that the kernel has killed mysqld for lack of memory. The failover does not wait for this.
 * If the agent is killed too, the controller takes the cause from the status of the pod.
 */
import { tick } from '@radondb/runtime';
import { findMemoryCgroup } from '../../config/memory-cgroup.ts';
import { isExitingProcess } from '../../ha/mysqld/process/process-state.ts';
import type { BackgroundTask } from '../../tasks/task.ts';

/** The period of the observations, so that an idle agent gets no additional wake-up. */
const ROUND_MS = 500;

export function oomKills(findCgroup = findMemoryCgroup): BackgroundTask {
  return {
    name: 'oom-kills',
    runsOn: 'always',
    async run(signal, { view, clock, log, setReport }) {
      const cgroup = findCgroup();
      const read = () => ({ kills: cgroup?.oomKills() ?? 0, pid: view.mysqldPid() });
      for (let last = read(); !signal.aborted; await tick(ROUND_MS, signal)) {
        const { kills, pid } = last;
        last = read();
        if (last.kills <= kills) continue;
        // The counter also includes workers, temporary servers and the commands of `kubectl exec`.
        if (pid !== null && (pid !== last.pid || isExitingProcess(pid))) {
          log.error({}, 'the kernel killed mysqld because it ran out of memory');
          setReport({ oomKilledAtMs: Math.round(clock.unixMs()) });
        } else log.warn({}, 'the kernel killed a process other than mysqld for lack of memory');
      }
    },
  };
}
