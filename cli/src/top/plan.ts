/** `radondb top --plan`: the plan of a running statement, without its conditions and values. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ageOf, sampleOf } from '@radondb/agent-client/activity';
import type { Context } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import { getCluster } from '../kube/clusters.ts';
import { withAccess } from '../kube/with-access.ts';
import { renderTable } from '../output/table.ts';
import { AGENT_CALL, defaultMember, tooOld, withMemberAgent } from './member-agent.ts';
import { oneLine } from './render.ts';
import type { WatchOptions } from './watch.ts';

/** A short statement may end before it is explained. */
const ATTEMPTS = 20;

export async function showPlan(
  context: Context,
  options: WatchOptions & { readonly plan: string; readonly output: 'table' | 'json' },
): Promise<void> {
  const { name, plan: wanted } = options;
  const found = await withAccess(context, options, async (access) => {
    const cluster = await getCluster(access, name);
    const member = options.member ?? defaultMember(cluster, options.replica === true);
    return await withMemberAgent(access, cluster, member, async (members, target) => {
      for (let attempt = 0; attempt < ATTEMPTS; attempt += 1, await sleep(200)) {
        const read = await members.activity(target, AGENT_CALL);
        if (read.transactions === undefined) throw tooOld(member, 'show plans');
        const [session] = [...sampleOf(read).sessions.values()]
          .filter((it) =>
            wanted.length < 16 ? it.id === Number(wanted) : it.digest.startsWith(wanted),
          )
          .filter((it) => it.isClient && it.command !== 'Sleep')
          .toSorted((a, b) => ageOf(a) - ageOf(b));
        if (session === undefined) continue;
        const { id, digest, normalized: statement } = session;
        const { rows } = await members.explainSession(target, { id }, AGENT_CALL);
        if (rows.length > 0) return { member, id, digest, statement, rows };
      }
      throw new NotDoneError(`No statement with a plan is running for ${wanted} on ${member}`);
    });
  });
  const { rows, ...about } = found;
  const plan = rows.map(([table, type, key, count]) => ({
    table,
    type,
    key: key || null,
    rows: Number(count),
  }));
  const cells = rows.map((row) => row.map((it) => oneLine(it) || '-'));
  const lines = [
    `${name} member ${about.member}, session ${about.id}: ${oneLine(about.statement)}`,
    ...renderTable(['TABLE', 'ACCESS TYPE', 'KEY', 'ESTIMATED ROWS'], cells),
  ];
  const text =
    options.output === 'json' ? JSON.stringify({ ...about, plan }, null, 2) : lines.join('\n');
  context.terminal.out(`${text}\n`);
}
