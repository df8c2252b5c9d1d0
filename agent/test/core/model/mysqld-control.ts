/** What a member does to its mysqld: kill it, start it, keep its clients out, let it apply. */
import type { Mysql } from './mysql.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

export function kill(world: World, node: Node, why: string): void {
  node.mysql.kill();
  world.say(() => `${node.name}: SIGKILL (${why})`);
}

/** False: it did not come up, or what was cut off its binlog was not undone. */
export function start(world: World, node: Node): boolean {
  const { mysql, memory } = node;
  if (mysql.cannotReadData) {
    memory.reseed = 'its data is of a newer series';
    return false;
  }
  node.update({ stoppedAndSynced: false, hadData: true });
  mysql.startedInBoot = node.boot;
  if (world.random.chance(0.03)) {
    mysql.dieInRecovery();
    world.say(() => `${node.name}: mysqld dies inside recovery`);
    return false;
  }
  mysql.start();
  world.say(() => `${node.name}: mysqld starts`);
  if (mysql.expected === null) return true;
  // A start that finds less rolled back than was cut off: rare in life, and then a clone follows.
  const rolledBack = world.random.chance(0.1) ? 0 : 1;
  const why = world.rules.whyNotRewound(
    { expected: mysql.expected, internal: 1, voidXids: [], preparedXids: [] },
    { executed: mysql.executed, rolledBack, prepared: [] },
  );
  if (why === null) {
    mysql.expected = null;
    world.rewound += 1;
    return true;
  }
  kill(world, node, `its rewind is not exact: ${why}`);
  memory.reseed = 'its rewind is not exact';
  return false;
}

/** What made it stop may be gone, or stop it again. */
export function startApplier(world: World, mysql: Mysql): void {
  mysql.applying = true;
  if (mysql.applierError) mysql.applierError = world.random.chance(0.5);
}
