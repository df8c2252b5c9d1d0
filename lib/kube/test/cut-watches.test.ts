import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { aConfigMap, aFakeApi } from './support/builders.ts';
import { eventually } from './support/eventually.ts';
import type { ApiRequest, Fault } from './support/fake-api-server.ts';
import { type Mirror, QUICK, startMirror } from './support/mirror.ts';
import { randomFrom, seedOf } from './support/random.ts';

const CUTS = Number(process.env['WATCH_CUTS'] ?? 1_000);
const REFLECTORS = 6;
const NAMES = 30;

function aFault(random: () => number): Fault | null {
  const dice = random();
  const afterEvents = 1 + Math.floor(random() * 3);
  if (dice < 0.85) return { kind: 'cut-watch', afterEvents, midLine: random() < 0.5 };
  if (dice < 0.9) return { kind: 'reset', when: 'before' };
  if (dice < 0.93) return { kind: 'status', code: 500, reason: 'InternalError' };
  if (dice < 0.95) return { kind: 'status', code: 410, reason: 'Expired' };
  return dice < 0.97 ? { kind: 'garbage' } : null;
}

it(`no update is lost over ${CUTS} cut watches`, { timeout: 300_000 }, async () => {
  const random = randomFrom(seedOf('cut watches'));
  await using api = await aFakeApi();
  const { server } = api;
  const isWatch = (request: ApiRequest): boolean => request.verb === 'watch';
  const isList = (request: ApiRequest): boolean => request.verb === 'list';
  const undo = server.faults.add(isWatch, () => aFault(random));
  server.faults.add(isList, () =>
    random() < 0.2 ? { kind: random() < 0.5 ? 'cut-answer' : 'no-items' } : null,
  );
  const mirrors: Mirror[] = [];
  for (let n = 0; n < REFLECTORS; n += 1)
    mirrors.push(startMirror(api, { times: QUICK, random, pageSize: 7 }));
  const cuts = (): number =>
    mirrors.reduce((sum, mirror) => sum + count(mirror.rounds, 'watch unreachable'), 0);
  let writes = 0;
  for (let checked = 0; checked < CUTS;) {
    for (let n = 0; n < 50; n += 1) {
      const name = `c${Math.floor(random() * NAMES)}`;
      const dice = random();
      if (dice < 0.8) await server.state.put(aConfigMap(name, { value: String(writes) }));
      else await server.state.remove(aConfigMap(name));
      if (random() < 0.002) server.compact();
      writes += 1;
      await turn();
      if (random() < 0.02) server.cutWatches();
      // Pace the writes, so that the watches do not spend the whole test catching up.
      await eventually('most of them watch', () => server.watchCount >= REFLECTORS - 2);
    }
    checked = cuts();
  }
  // Pause periodically to check that every cache and every handler agrees with the server.
  undo();
  for (const mirror of mirrors) await mirror.agrees();
  assert.ok(cuts() >= CUTS);
  const lists = mirrors.reduce((sum, mirror) => sum + count(mirror.rounds, 'list complete'), 0);
  process.stdout.write(`# ${cuts()} cut watches, ${writes} writes, ${lists} lists\n`);
});

function count(rounds: readonly string[], wanted: string): number {
  return rounds.reduce((sum, round) => sum + (round === wanted ? 1 : 0), 0);
}
