/** Runs rounds of actions and checks until the time is up or a check fails. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { saveLogs } from '../chaos/save-logs.ts';
import type { Random } from '../checker/random.ts';
import { Refusal, say } from '../support/sites/site.ts';
import { ACTIONS } from './actions/index.ts';
import { checkBounds, type Usage } from './bounds.ts';
import { checkRound } from './checks.ts';
import { type Action, draw, type Setting, type Situation } from './plan.ts';
import type { Stage } from './stage.ts';

const LONGEST_OFFSET_MS = 6_000;

export interface RunRecord {
  readonly setting: Setting;
  readonly rounds: { name: string; remark?: string; refusal?: string }[][];
  readonly peaks: Usage;
  minutes: number;
  writes: number;
  failure?: string;
}

export interface Script {
  readonly minutes: number;
  /** These rounds are run instead of drawn ones. */
  readonly rounds?: readonly (readonly Action[])[] | undefined;
  readonly hasNetwork: boolean;
}

export async function rehearse(stage: Stage, script: Script, random: Random, record: RunRecord) {
  await checkRound(stage);
  const startedAtMs = Date.now();
  const refused: Action[] = [];
  for (let round = 1; ; round += 1) {
    const { spec } = await stage.active.cluster();
    const situation: Situation = {
      ...{ setting: stage.setting, round, voters: spec.replicas, series: spec.mysql.version },
      ...{ release: stage.release, hasNetwork: script.hasNetwork },
      hasPendingRestore: stage.pendingRestore !== null,
    };
    const isUpgraded = situation.series === '9.7' && situation.release === 'current';
    const isOver = record.minutes >= script.minutes && isUpgraded && refused.length === 0;
    if (script.rounds ? round > script.rounds.length : isOver) return;
    const history = record.rounds.flat().map(({ name }) => name);
    const dice = random.fork(`round ${round}`);
    // An action that was refused beside another one must succeed alone.
    const again = refused.splice(0, 1).filter((it) => it.isPossible?.(situation) ?? true);
    const actions =
      script.rounds?.[round - 1] ??
      (again.length > 0 ? again : draw(ACTIONS, situation, history, dice));
    say(`Round ${round}: ${actions.map(({ name }) => name).join(' + ')}`);
    try {
      await play(stage, actions, dice, record);
      refused.push(...actions.filter((_, index) => record.rounds.at(-1)![index]!.refusal));
      await checkRound(stage);
      for (const site of stage.sites) await checkBounds(site, record.peaks);
    } finally {
      record.minutes = (Date.now() - startedAtMs) / 60_000;
      record.writes = stage.load.ledger.writes.filter(({ gtid }) => gtid).length;
    }
  }
}

async function play(stage: Stage, actions: readonly Action[], dice: Random, record: RunRecord) {
  const outcomes: RunRecord['rounds'][number] = actions.map(({ name }) => ({ name }));
  record.rounds.push(outcomes);
  const site = stage.active;
  const running = actions.map(async (action, index) => {
    const [random, outcome] = [dice.fork(action.name), outcomes[index]!];
    await sleep(index * random.integer(0, LONGEST_OFFSET_MS));
    try {
      outcome.remark = (await action.run({ stage, site, random })) || undefined;
      say(`  ${action.name} is done. ${outcome.remark ?? ''}`);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      outcome.refusal = error.message;
      say(`  ${action.name} is refused. ${error.message}`);
      assert.ok(actions.length > 1, `A ready cluster has refused ${action.name}: ${error.message}`);
    }
  });
  await Promise.all(running);
}

/** Saves the logs and the objects of each site. */
export async function saveEvidence(stage: Stage, folder: string): Promise<void> {
  for (const site of stage.sites) {
    await saveLogs(site.runtime.data, join(folder, site.name));
    for (const kind of ['mysqlclusters', 'mysqlusers', 'backups', 'restores', 'pods', 'events']) {
      const items = await Promise.race([site.list(kind), sleep(5_000)]).catch(String);
      await writeFile(
        join(folder, `${site.name}-${kind}.json`),
        `${JSON.stringify(items, null, 1)}`,
      );
    }
  }
}
