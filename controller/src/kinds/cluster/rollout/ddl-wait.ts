/** Planned work waits for a DDL statement and for its replay: `spec.ha.waitForDDL`. Pure. */
import { describeDdl, type RunningDdl } from '@radondb/api/agent-protocol';
import type { ClusterView } from '@radondb/api/status';
import type { RolloutStep } from './next-step.ts';

export interface DdlWait extends RunningDdl {
  readonly why: string;
}

/** The statement of the primary, or else a replay on another voter. */
export function ddlOfVoters({ log, members }: ClusterView): DdlWait | null {
  const running = (log?.voters ?? []).flatMap((name) => {
    const ddl = members.get(name)?.ddl;
    return ddl === undefined ? [] : [{ ...ddl, why: describeDdl(name, ddl) }];
  });
  return running.find(({ isReplay }) => !isReplay) ?? running[0] ?? null;
}

/** A member that is out of service anyway is restarted at once, because that may repair it. */
export function afterDdl(step: RolloutStep, view: ClusterView): RolloutStep {
  const ofVoters = ddlOfVoters(view);
  if (step.kind === 'switchover' && ofVoters !== null) return { kind: 'wait', why: ofVoters.why };
  if (step.kind !== 'delete') return step;
  const { name } = step.pod;
  const own = view.members.get(name)?.ddl;
  if (own !== undefined) return { kind: 'wait', why: describeDdl(name, own) };
  const isNeeded = view.open && view.readyVoters.includes(name);
  return isNeeded && ofVoters !== null ? { kind: 'wait', why: ofVoters.why } : step;
}
