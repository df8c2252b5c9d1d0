import assert from 'node:assert/strict';

/** Returns and prints the seed of a test: its own variable, then RADONDB_TEST_SEED, then 1. */
export function testSeed(variable = 'SEED', env = process.env): number {
  const name = env[variable] ? variable : 'RADONDB_TEST_SEED';
  const given = Number(env[name] || 1);
  assert.ok(Number.isSafeInteger(given), `${name} must be an integer, not ${env[name]}`);
  // The generators and the chaos program take 32 bits without a sign.
  const seed = given >>> 0;
  process.stdout.write(`seed ${seed} (${variable}=${seed} repeats it)\n`);
  return seed;
}
