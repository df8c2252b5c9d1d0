/** docs/design/rewind.md on real servers: SIGKILLs under writers, both silent traps, and every row compared with the new primary. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { countGtids } from '@radondb/api';
import { spawnMysqld } from '@radondb/mysql/server';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import { startArgs } from '../../../agent/src/ha/mysqld/process/server-args.ts';
import { seededRandom } from '../../checker/random.ts';
import { RewindPair, type Trial, type TrialOptions } from '../../rewind/pair.ts';
import { KINDS } from '../../rewind/writer.ts';
import {
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
/** `REWIND_SEED=n` repeats what the writers do. */
const SEED = testSeed('REWIND_SEED');
/** On a fast machine 10 of 23 left no tail that counts. */
const MAX_KILLS = 20;
const LOST_BY_RECOVERY = /are no longer prepared$|^recovery rolled back \d+ XA transaction/u;
/** They end in something that InnoDB does not roll back. */
const REFUSED = ['MyISAM', 'XA and commit', 'XA and rollback'];

describe('a primary that is SIGKILLed with a tail that nobody acknowledged', { skip }, () => {
  let sandbox: MysqldSandbox;
  let pair: RewindPair;
  let number = 0;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    pair = await RewindPair.open(sandbox);
  });
  after(async () => await sandbox?.close());

  /** Tries until the kill has left a tail: an acknowledgement may have been faster. */
  async function trialWithTail(options: Partial<TrialOptions>): Promise<Trial> {
    for (let attempt = 0; attempt < MAX_KILLS; attempt += 1) {
      number += 1;
      const trial = await pair.trial({
        random: seededRandom(SEED).fork(`trial ${number}`),
        name: `t${number}`,
        writers: 6,
        kinds: Object.keys(KINDS).filter((kind) => !REFUSED.includes(kind)),
        calmMs: 150,
        doubtMs: 5,
        stopsAcknowledging: true,
        orderedCommits: true,
        ...options,
      });
      assert.deepEqual(trial.differs, [], `seed ${SEED}, trial ${number}`);
      // Recovery itself loses one now and then, as the writers use several format ids (docs/design/mysql-facts.md): such a member is cloned.
      const isLost = LOST_BY_RECOVERY.test(trial.notExact ?? '');
      if (countGtids(trial.void_) > 0 && !isLost) return trial;
    }
    return assert.fail(`no kill of ${MAX_KILLS} left a tail that could be cut off, seed ${SEED}`);
  }

  async function mustRewind(options: Partial<TrialOptions>): Promise<void> {
    const { outcome, notExact } = await trialWithTail(options);
    assert.deepEqual(
      [outcome.kind, notExact],
      ['cut', null],
      `seed ${SEED}: ${JSON.stringify(outcome)}`,
    );
  }

  for (let i = 0; i < 3; i += 1) {
    it(`is rewound at a random moment under writers of all kinds, and equals the new primary row by row (${i + 1})`, async (t) => {
      t.diagnostic(`seed ${SEED}`);
      const random = seededRandom(SEED).fork(`moment ${i}`);
      await mustRewind({
        writers: random.integer(2, 12),
        calmMs: random.integer(20, 300),
        doubtMs: random.integer(0, 20),
      });
    });
  }

  const groups: Readonly<Record<string, readonly string[]>> = {
    'DDL of every algorithm, CREATE TABLE … SELECT, databases': [
      'create and drop table',
      'truncate and rename',
      'alter',
      'create table select',
      'database',
    ],
    'accounts, views, routines, triggers': ['account', 'view, routine, trigger'],
    'compressed and tagged transactions, statement format': [
      'compressed',
      'tagged',
      'statement format',
    ],
    'rows of 16 MB': ['row of 16 MB'],
  };
  for (const [what, kinds] of Object.entries(groups)) {
    // A large row takes its time to get into the binlog.
    const doubtMs = kinds.includes('row of 16 MB') ? 1_500 : 5;
    it(`is rewound with a tail of ${what}`, async () =>
      await mustRewind({ kinds, writers: 3, doubtMs }));
  }

  it('is rewound when commits are not ordered', async () => {
    await mustRewind({ orderedCommits: false });
  });

  it('is rewound with a tail of XA PREPAREs: none of them stays prepared, and the ones before do', async () => {
    await mustRewind({ kinds: ['XA PREPARE'], writers: 3 });
  });

  it('is cloned when the tail has a write that cannot be rolled back (trap 2: MyISAM)', async () => {
    const { outcome } = await trialWithTail({ kinds: ['MyISAM'] });
    assert.deepEqual(
      [outcome.kind, outcome.kind === 'refuse' && outcome.rule],
      ['refuse', 'not-atomic'],
    );
  });

  it('is cloned when mysqld was started since and died inside recovery (trap 1)', async () => {
    const { outcome } = await trialWithTail({ kinds: ['insert'], beforeRewind: dieInsideRecovery });
    assert.deepEqual(
      [outcome.kind, outcome.kind === 'refuse' && outcome.rule],
      ['refuse', 'started-since-crash'],
    );
  });

  it('and would differ silently without the record of starts: every GTID is right, and only the count of rollbacks tells', async () => {
    const { outcome, notExact } = await trialWithTail({
      kinds: ['insert'],
      beforeRewind: commitWithoutGtids,
    });
    assert.equal(outcome.kind, 'cut');
    assert.match(notExact ?? 'exact', /rolled back 0/u);
  });
});

/** Starts it and SIGKILLs it as soon as recovery says that it has committed the tail. */
async function dieInsideRecovery({ server, directory }: SandboxMember): Promise<void> {
  const log = mysqldLayout(directory).log;
  const from = (await readFile(log, 'utf8')).length;
  const killer = new AbortController();
  const starting = server.start(killer.signal).then(
    () => 'up',
    () => 'ended',
  );
  await eventually('recovery has committed', async () =>
    /Successfully committed [1-9]/u.test((await readFile(log, 'utf8')).slice(from)),
  );
  killer.abort(new Error('killed inside recovery'));
  // What is left of the start may have been faster than the look at the log.
  if ((await starting) === 'up') await server.kill();
}

/**
 * What a start that dies inside recovery leaves, every time and not by luck: the engine has committed what was prepared, the binlog is
 * untouched, and no record of the agent's tells of it.
 */
async function commitWithoutGtids({ config, directory }: SandboxMember): Promise<void> {
  const { data, log } = mysqldLayout(directory);
  const from = (await readFile(log, 'utf8')).length;
  const heuristic = ['--skip-log-bin', '--tc-heuristic-recover=COMMIT'];
  const child = await spawnMysqld(
    config,
    [...startArgs(config, data, 'closed'), ...heuristic],
    log,
  );
  try {
    await eventually(
      'recovery has ended',
      async () =>
        child.ended ||
        /ready for (admin )?connections/u.test((await readFile(log, 'utf8')).slice(from)),
    );
  } finally {
    child.signal('SIGKILL');
    await child.exited;
  }
}
