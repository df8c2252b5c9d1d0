/** The two suites of a model, which two test files share: each stays far below the time that a file may take. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { Mutation } from './mutations.ts';
import { type RunOptions, run } from './run.ts';

const RUNS = Number(process.env['MODEL_RUNS'] ?? 200);
const FROM = Number(process.env['MODEL_FROM'] ?? 1);

export interface NamedWorld {
  readonly name: string;
  readonly world: Omit<RunOptions, 'seed'>;
}

/** Fails with the trace of the run, readable, and how to see it again. */
function mustHold(options: RunOptions): ReturnType<typeof run> {
  const outcome = run(options);
  if (outcome.violation === null) return outcome;
  const { trace } = run({ ...options, traced: true });
  const short = trace.map((line) => line.replaceAll(/0{8}-0{4}-4000-8000-0*/g, '#'));
  assert.fail(
    `${outcome.violation}\nseed ${options.seed} of ${JSON.stringify(options)}\n${short.join('\n')}`,
  );
}

export function worldsHold(worlds: readonly NamedWorld[]): void {
  suite('the protocol', { concurrency: false }, () => {
    for (const { name, world } of worlds) {
      test(`${name}: no acknowledged write is lost, one primary acknowledges, service comes back`, (t) => {
        let acknowledged = 0;
        let opened = 0;
        let rewound = 0;
        for (let seed = FROM; seed < FROM + RUNS; seed += 1) {
          const outcome = mustHold({ ...world, seed });
          acknowledged += outcome.acknowledged;
          opened += outcome.opened;
          rewound += outcome.rewound;
        }
        t.diagnostic(
          `seeds ${FROM}–${FROM + RUNS - 1}: ${acknowledged} writes, ${opened} primaries, ${rewound} rewinds`,
        );
        assert.ok(acknowledged > RUNS, 'a model in which nobody writes proves nothing');
        if (world.voters !== 1)
          assert.ok(
            rewound > RUNS / 100,
            'a model in which nobody is rewound proves nothing of it',
          );
        assert.ok(opened > RUNS, 'a model in which no primary opens proves nothing');
      });
    }
  });
}

export function mutationsAreNoticed(mutations: readonly Mutation[]): void {
  suite('a rule switched off is noticed', { concurrency: false }, () => {
    for (const mutation of mutations) {
      test(`${mutation.rule}: ${mutation.what}`, (t) => {
        for (let tried = 0; tried < mutation.seeds; tried += 1) {
          const seed = (((mutation.pinned ?? 1) - 1 + tried) % mutation.seeds) + 1;
          const { violation } = run({ ...mutation.world, seed, rules: mutation.rules });
          if (violation === null) continue;
          t.diagnostic(
            `seed ${seed}: ${violation.replaceAll(/0{8}-0{4}-4000-8000-0*/g, '#').slice(0, 120)}`,
          );
          return;
        }
        assert.fail(`not noticed in ${mutation.seeds} runs`);
      });
    }
  });
}
