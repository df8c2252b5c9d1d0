/** A change of `spec.mysql.version`, step by step. See docs/design/upgrade.md. Pure. */
import {
  type CompleteMysqlCluster,
  type CompleteMysqlClusterSpec,
  isNewerSeries,
} from '@radondb/api';
import { GONE_IN_9, NEW_IN_9, readVariableName } from '@radondb/api/my-cnf';
import { MYSQL_VERSIONS, type UpgradeStatus } from '@radondb/api/v1';
import { openPrimary } from '../facts/open-primary.ts';
import { storedStatus } from '../facts/stored-status.ts';
import { evaluateWindow } from '../maintenance/window-state.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState, settingsInUse } from '../persisted-state.ts';
import { viewOf } from '../rollout/plan.ts';
import { planCloning } from './cloning.ts';
import type { UpgradeContext } from './context.ts';
import { podImage, reachedSeries, seriesOfMember, templateImage } from './facts.ts';
import { prepare } from './prepare.ts';
import { otherRetainedSeries } from './retained.ts';
import { restartedMembers, rollBack, rollForward } from './roll.ts';
import type { Step } from './types.ts';

type MysqlSpec = CompleteMysqlClusterSpec['mysql'];

/** In these phases the pod template has had the new image. */
const ROLLING = ['UpgradingReplicas', 'Held', 'UpgradingPrimary', 'Finishing', 'Failed'];

export interface UpgradePlan extends Pick<Step, 'restartable'> {
  /** The cluster as it is applied now: its `spec.mysql` may still be that of the other series. */
  readonly cluster: CompleteMysqlCluster | null;
  /** The series below which the applied spec is a downgrade; null if there is none. */
  readonly floor: string | null;
  readonly mysqlVersion: string | undefined;
  readonly status: UpgradeStatus | undefined;
  /** An eviction of the primary would end the hold, because no other voter has its series. */
  readonly forbidsEvictions?: boolean;
}

/** @param asked null if the stored spec is invalid */
export function planUpgrade(
  observation: Observation,
  asked: CompleteMysqlCluster | null,
  persisted: PersistedState | null,
): UpgradePlan {
  const retained = asked && otherRetainedSeries(observation, asked.spec.mysql.version);
  // The spec is refused. The API server lets the user lower it only to the series in the status.
  if (retained) return { cluster: asked, floor: null, mysqlVersion: retained, status: undefined };
  const mysqlVersion = reachedSeries(observation, persisted);
  const stored = storedStatus(observation).upgrade;
  const applied = persisted?.version ?? null;
  const floor = isNewerSeries(applied ?? undefined, mysqlVersion)
    ? (mysqlVersion ?? null)
    : applied;
  const idle = { cluster: asked, floor, mysqlVersion, status: stored };
  if (asked === null || persisted === null) return idle;
  const before = stored ?? begin(observation, asked.spec.mysql, { applied, mysqlVersion });
  if (before === undefined) return idle;
  const { spec } = asked;
  if (spec.paused) return { ...idle, floor: null };
  const seen: UpgradeContext = {
    observation,
    spec,
    status: withImages(before, observation, spec.mysql),
    view: viewOf(observation, persisted),
    members: namesOf(persisted).members,
    isIrreversible: mysqlVersion === before.to,
    isWindowOpen: evaluateWindow(observation, spec).isOpen,
  };
  const { cloning: _cloning, ...rest } = seen.status;
  const status = { ...rest, members: restartedMembers(seen), ...planCloning(seen) };
  const step = nextStep({ ...seen, status }, applied);
  if (step === null) return { ...idle, status: undefined };
  const { cloning } = status;
  const mysql = mysqlFor(cloning?.version ?? step.template, { ...seen, status });
  const { template: _template, restartable, ...progress } = step;
  const oldVoters = namesOf(persisted).voters.filter((name) =>
    status.members.every((it) => it.name !== name),
  );
  const isHeld =
    spec.upgrade?.holdBeforePrimary === true &&
    !seen.isIrreversible &&
    [...ROLLING, 'RollingBack'].includes(step.phase);
  return {
    forbidsEvictions: isHeld && oldVoters.length <= 1,
    cluster: { ...asked, spec: { ...spec, mysql } },
    floor: null,
    mysqlVersion,
    status: statusAfter(status, progress),
    ...(restartable && { restartable }),
  };
}

/** What the rest of the plan must know about an upgrade. */
export function effectsOf({ status, mysqlVersion }: UpgradePlan) {
  const isIn = (...phases: readonly UpgradeStatus['phase'][]): boolean =>
    status !== undefined && phases.includes(status.phase);
  const ignoresWindow = isIn('Finishing', 'RollingBack', 'Failed') || status?.cloning !== undefined;
  const isUnderWay = isIn('Checking', 'BackingUp', 'UpgradingReplicas', 'UpgradingPrimary');
  return {
    ignoresWindow,
    isBusy: isUnderWay || isIn('Finishing', 'RollingBack'),
    /** For `status.maintenance.pending`. */
    pending: isUnderWay || isIn('WaitingForWindow') ? [`upgrade to MySQL ${status?.to}`] : [],
    /** Their promotion would make the upgrade irreversible. */
    notPromotable:
      mysqlVersion === status?.from ? (status?.members ?? []).map((it) => it.name) : [],
  };
}

function begin(
  observation: Observation,
  { version: to }: MysqlSpec,
  known: { readonly applied: string | null; readonly mysqlVersion: string | undefined },
): UpgradeStatus | undefined {
  const from = MYSQL_VERSIONS.find((it) => it === known.mysqlVersion);
  if (from === undefined || !isNewerSeries(to, from)) return undefined;
  // A cluster may have always run an image of an older series than its spec names.
  const isMixed = [...observation.reports.values()].some((it) => seriesOfMember(it) === to);
  if (known.applied === to && !isMixed) return undefined;
  const running =
    known.applied === to
      ? podImage(observation, openPrimary(observation)?.member ?? '')
      : templateImage(observation);
  const fromImage = running ?? observation.operator.mysqlImages[from];
  return { phase: 'Checking', message: '', from, to, fromImage, toImage: '' };
}

function withImages(
  status: UpgradeStatus,
  { operator }: Observation,
  { version, image }: MysqlSpec,
): UpgradeStatus {
  if (version === status.to) return { ...status, toImage: image ?? operator.mysqlImages[version] };
  return { ...status, fromImage: image ?? status.fromImage };
}

/** Null when the upgrade has been completed, rolled back or withdrawn. */
function nextStep(context: UpgradeContext, applied: string | null): Step | null {
  const { spec, status, isIrreversible } = context;
  // A rollback that a failover has overtaken goes forward too.
  if (isIrreversible) return rollForward(context);
  const isRolling = ROLLING.includes(status.phase) || (applied === status.to && !status.cloning);
  if (spec.mysql.version !== status.to) {
    const isUntouched = !isRolling && status.phase !== 'RollingBack' && !status.members?.length;
    return isUntouched ? null : rollBack(context);
  }
  const waiting = isRolling ? null : prepare(context);
  if (waiting !== null) return waiting;
  // Until a primary of the new series has opened, the upgrade is not complete.
  const finishing = { phase: 'Finishing', message: 'Waiting for a primary.' } as const;
  return rollForward(context) ?? { ...finishing, template: status.to };
}

function statusAfter(
  before: UpgradeStatus,
  step: Pick<Step, 'phase' | 'message' | 'findings' | 'backup'>,
): UpgradeStatus {
  const { findings: _findings, backup, members = [], ...rest } = before;
  const { cloning } = before;
  // A backup from before a long wait would be outdated.
  const keepsBackup = backup !== undefined && ROLLING.includes(step.phase);
  return {
    ...rest,
    ...(keepsBackup && { backup }),
    ...(members.length > 0 && { members }),
    ...step,
    ...(cloning && {
      message: `Restarting ${cloning.member} with MySQL ${cloning.version}, which it needs to rejoin.`,
    }),
  };
}

/** `spec.mysql` for one of the two series. */
function mysqlFor(series: string, { spec, status, observation }: UpgradeContext): MysqlSpec {
  const version = series as MysqlSpec['version'];
  const isOld = series === status.from;
  const image = isOld ? status.fromImage : status.toImage;
  if (version === spec.mysql.version) return { ...spec.mysql, image };
  const [unknown, own] = isOld ? [NEW_IN_9, GONE_IN_9] : [GONE_IN_9, NEW_IN_9];
  const isIn = (names: ReadonlySet<string>, [name]: readonly [string, unknown]): boolean =>
    names.has(readVariableName(name).base);
  // The spec of the new series cannot have mysql_native_password, which clients may still need.
  const entries = [
    ...Object.entries(spec.mysql.config).filter((entry) => !isIn(unknown, entry)),
    ...Object.entries(settingsInUse(observation, {})).filter((entry) => isIn(own, entry)),
  ];
  return { ...spec.mysql, version, image, config: Object.fromEntries(entries) };
}
