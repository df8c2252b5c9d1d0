/** Asks the members of a cluster for what `clientFindings` needs. */
import type { MysqlCluster } from '@radondb/api';
import { isPeriod, MINUTE_MS } from '@radondb/api/history';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { type AskHistory, readHistory } from '../history.ts';
import { type MemberClient, MemberError, type MemberTarget } from '../member-client.ts';
import {
  type ClientFinding,
  type CommandLines,
  clientFindings,
  type MemberFacts,
} from './findings.ts';
import { sampleOf } from './sample.ts';

const MEMBER_MS = 8_000;
const HISTORY_MS = 120 * MINUTE_MS;

export interface FindingsSource extends CommandLines {
  /** Connects to a member's agent while `work` runs. */
  withAgent<T>(
    member: string,
    work: (members: MemberClient, target: MemberTarget) => Promise<T>,
  ): Promise<T>;
}

export interface ClientFindings {
  readonly findings: readonly ClientFinding[];
  /** Sentences about what could not be checked. Show them, or the result would look healthy. */
  readonly unchecked: readonly string[];
}

/** Never rejects. It queries every serving member, so repeat it only every few seconds. */
export async function readFindings(
  cluster: MysqlCluster,
  source: FindingsSource,
): Promise<ClientFindings> {
  const { members = [] } = cluster.status ?? {};
  const failures = new Map<string, string[]>();
  const facts = members
    .filter(({ state }) => ['primary', 'following', 'catching-up'].includes(state))
    .toSorted((a, b) => Number(b.role === 'primary') - Number(a.role === 'primary'))
    .map(({ name }) => {
      const fail = (why: string): [] => {
        failures.getOrInsert(why, []).push(name);
        return [];
      };
      return source
        .withAgent(name, (client, target) => factsOf(client, target, fail))
        .catch((error: unknown) => fail(messageOf(error)));
    });
  return {
    findings: clientFindings(cluster, (await Promise.all(facts)).flat(), source),
    unchecked: [...failures].map(
      ([why, names]) => `Cannot check the clients of ${names.toSorted().join(', ')}: ${why}`,
    ),
  };
}

async function factsOf(
  client: MemberClient,
  target: MemberTarget,
  fail: (why: string) => [],
): Promise<MemberFacts> {
  const { member } = target;
  const call = { signal: timeoutSignal(3 * MEMBER_MS), timeoutMs: MEMBER_MS };
  const read = await client.activity(target, call);
  const ask: AskHistory = (request) => client.history(target, request, call);
  const range = { sinceMs: Date.now() - HISTORY_MS, untilMs: Date.now() + MINUTE_MS };
  const { entries, isRead, warnings } = await readHistory(member, (_, work) => work(ask), [range]);
  if (!isRead) fail(warnings.join());
  const facts = {
    member,
    sample: sampleOf(read),
    transactions: read.transactions,
    limits: read.limits,
    periods: entries.filter(isPeriod),
  };
  // The cluster's conditions can be some seconds behind.
  const report = await client.status(target, call);
  if (!report.findings.some(({ type }) => type === 'DiskSpace')) return facts;
  const { rows: space } = await client.space(target, call).catch((error: unknown) => ({
    rows: isUnknownRoute(error) ? undefined : fail(messageOf(error)),
  }));
  return { ...facts, report, ...(space && { space }) };
}

/** An agent of 0.6.0 lacks some routes. */
export function isUnknownRoute(error: unknown): boolean {
  return error instanceof MemberError && error.code === 'NOT_FOUND';
}
