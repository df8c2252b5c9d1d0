/** `radondb upgrade check`: the precheck that the operator runs before an upgrade. */

import { checkConfig, isNewerSeries, type MysqlCluster, seriesOf } from '@radondb/api';
import type { UpgradeCheck, UpgradeFinding } from '@radondb/api/agent-protocol';
import { escapeControls } from '@radondb/api/logs';
import { NotDoneError, UsageError } from '../exit-codes.ts';
import { agentOf, withAgent } from '../kube/agent.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { Terminal } from '../terminal.ts';

const ANSWER_MS = 10_000;
const PROGRESS_EVERY_MS = 10_000;

export interface UpgradeReport extends UpgradeCheck {
  readonly cluster: string;
  readonly from: string;
  readonly to: string;
  /** No finding is an error. */
  readonly passed: boolean;
}

interface Question {
  readonly name: string;
  readonly to: string;
  readonly waitMs: number;
}

export async function checkUpgrade(
  access: KubeAccess,
  terminal: Terminal,
  question: Question,
): Promise<UpgradeReport> {
  const { name, to } = question;
  const cluster = await getCluster(access, name);
  const { primary, sites, members = [] } = cluster.status ?? {};
  const member = members.find((it) => it.name === (primary ?? sites?.lead));
  const from = seriesOf(member?.version);
  if (member === undefined || from === undefined)
    throw new NotDoneError(
      `${name} has no available primary: see ${access.command} status ${name}${access.place}`,
    );
  if (isNewerSeries(from, to))
    throw new UsageError(`${name} runs MySQL ${from}, and cannot be downgraded to ${to}`);
  if (from === to) return { cluster: name, from, to, passed: true, findings: [], omitted: 0 };
  const check = await ask(access, terminal, { ...question, cluster, member: member.name });
  const findings = [...settingFindings(cluster, from, to), ...check.findings];
  const passed = findings.every(({ severity }) => severity !== 'error');
  return { cluster: name, from, to, passed, findings, omitted: check.omitted };
}

async function ask(
  access: KubeAccess,
  terminal: Terminal,
  question: Question & { readonly cluster: MysqlCluster; readonly member: string },
): Promise<UpgradeCheck> {
  const { name, to, waitMs, cluster, member } = question;
  const target = await agentOf(access, cluster, member);
  if (target === null) throw new NotDoneError(`The agent of ${member} cannot be reached`);
  return await withAgent(access, target, async (members, way) => {
    const beganMs = performance.now();
    const call = { ...access.call, timeoutMs: ANSWER_MS };
    for (let fresh = true, saidMs = 0; ; fresh = false) {
      // The agent waits for a second before it says that the check is still running.
      const { check } = await members.upgradeCheck(way, { to, fresh }, call);
      if (check !== null) return check;
      const passedMs = performance.now() - beganMs;
      const seconds = Math.round(passedMs / 1_000);
      if (passedMs > waitMs) throw new NotDoneError(`The check has not ended after ${seconds} s`);
      if (passedMs - saidMs < PROGRESS_EVERY_MS) continue;
      saidMs = passedMs;
      terminal.err(`${name}: still checking ${member} (${seconds} s)\n`);
    }
  });
}

/** The settings that admission accepts for the current series, but not for the new one. */
function settingFindings(cluster: MysqlCluster, from: string, to: string): UpgradeFinding[] {
  const config = cluster.spec.mysql?.config ?? {};
  const known = new Set(checkConfig(config, from).map(({ field }) => field));
  return checkConfig(config, to)
    .filter(({ field }) => !known.has(field))
    .map(({ field, message }) => ({
      severity: 'error',
      reason: 'UnsupportedSetting',
      object: `setting ${field}`,
      problem: `It ${message}.`,
      fix: 'Remove it when you change spec.mysql.version.',
    }));
}

export function reportLines(report: UpgradeReport, format: 'table' | 'json'): readonly string[] {
  if (format === 'json') return [JSON.stringify(report, null, 2)];
  const { cluster, from, to, passed, findings, omitted } = report;
  if (from === to) return [`${cluster} already runs MySQL ${to}.`];
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const counts = `${errors} error(s), ${findings.length - errors} warning(s)`;
  return [
    ...findings.flatMap(({ severity, object, problem, fix }) => [
      `${severity}: ${object}`,
      `  ${problem}`,
      `  Fix: ${fix}`,
      '',
    ]),
    ...(omitted > 0 ? [`${omitted} more findings are not listed.`] : []),
    `${cluster} ${passed ? 'can' : 'cannot yet'} be upgraded from MySQL ${from} to ${to}: ${counts}.`,
  ].map(escapeControls);
}
