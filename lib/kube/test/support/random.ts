/** Random numbers that a seed replays. */

/** mulberry32: numbers in [0, 1). */
export function randomFrom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Returns and prints SEED, or else the seed of the run. */
export function seedOf(name: string): number {
  const seed = Number(process.env['SEED'] ?? process.env['RADONDB_TEST_SEED'] ?? 1);
  process.stdout.write(`# ${name}: SEED=${seed}\n`);
  return seed;
}
