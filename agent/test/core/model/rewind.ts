/**
 * Models a rewind (docs/design/rewind.md): inspect the files, renew the UUID, truncate the binlog.
 * The next start, as replica or primary, verifies the result.
 */
import { collectGtids, containsGtids, EMPTY_GTIDS, formatGtidSet } from '@radondb/api';
import type { BinlogTransaction } from '@radondb/mysql/binlog';
import { beyond } from '../../../src/ha/core/content.ts';
import type { RewindFacts } from '../../../src/ha/core/rewind.ts';
import { checkWhole } from './checks.ts';
import type { JobOf } from './job-of.ts';
import type { Tx } from './mysql.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

export function rewind(world: World, node: Node, job: JobOf<'rewind'>): void {
  const { mysql, memory } = node;
  memory.mayRewind = false;
  const decision = world.rules.decideRewind(factsOf(world, node, job));
  if (decision.kind !== 'cut') {
    node.job = null;
    world.say(() => `${node.name}: no rewind, ${decision.kind === 'refuse' ? decision.rule : ''}`);
    return;
  }
  if (job.stage === 0) {
    // If the agent dies between the two stages, the decision is made again.
    if (world.rules.aRewindHasANewUuid) mysql.uuid = world.newUuid();
    job.stage = 1;
    return;
  }
  node.job = null;
  mysql.binlog = mysql.binlog.slice(0, decision.offset);
  mysql.expected = decision.expected;
  memory.reseed = null;
  world.say(() => `${node.name}: cuts ${formatGtidSet(decision.void_)} off`);
  checkWhole(world, node);
}

/** The model's files as the agent would read them; an offset is a position in the binlog. */
function factsOf(world: World, node: Node, job: JobOf<'rewind'>): RewindFacts {
  const { mysql } = node;
  const never = beyond(mysql.scannedBinlog, job.primaryTerm);
  const isVoid = (tx: Tx): boolean => containsGtids(never, collectGtids([tx]));
  const last = mysql.binlog.slice(mysql.lastFileFrom);
  const first = last.findIndex(isVoid);
  const behind = first < 0 ? undefined : last.slice(first).find((tx) => !isVoid(tx));
  const place = (tx: Tx): BinlogTransaction => {
    const offset = mysql.binlog.indexOf(tx);
    return { gtid: tx, offset, end: offset + 1, kind: 'xid', xa: null };
  };
  const earlier = collectGtids(mysql.binlog.slice(0, mysql.lastFileFrom));
  return {
    unreadable: null,
    tail: {
      file: 'binlog',
      size: mysql.binlog.length,
      inUse: true,
      ended: false,
      anonymous: 0,
      previous: earlier,
      kept: collectGtids(last.filter((tx) => !isVoid(tx))),
      void_: collectGtids(last.filter(isVoid)),
      cutOffset: first < 0 ? null : mysql.lastFileFrom + first,
      internal: 1,
      voidXids: [],
      preparedXids: [],
      notAtomic: world.random.chance(0.03) && first >= 0 ? place(last[first] as Tx) : null,
      survivor: behind === undefined ? null : place(behind),
    },
    isNewestFile: true,
    beforeBinlog: EMPTY_GTIDS,
    earlierVoid: beyond(earlier, job.primaryTerm),
    starts: { unfinished: mysql.unfinishedStarts },
  };
}
