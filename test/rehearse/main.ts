/** `npm run rehearse`. See README.md. */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { enterOwnNetwork, isInOwnNetwork, LoopbackNetwork } from '../chaos/network.ts';
import { seededRandom } from '../checker/random.ts';
import { CURRENT_ROOT, LAST_RELEASE, releasedRoot } from '../compatibility/released.ts';
import { withoutMinio } from '../support/backup/minio.ts';
import { serverOfSeries } from '../support/mysql/mysql-series.ts';
import { say } from '../support/sites/site.ts';
import { ACTIONS } from './actions/index.ts';
import { describeCoverage } from './coverage.ts';
import { settingOf } from './plan.ts';
import { type RunRecord, rehearse, saveEvidence } from './rehearsal.ts';
import { Stage } from './stage.ts';

function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

const wholeNumber = (option: string, text: string) =>
  /^\d{1,9}$/.test(text) ? Number(text) : refuse(`--${option} must be a whole number.`);

const actionNamed = (name: string) =>
  ACTIONS.find((it) => it.name === name) ??
  refuse(`There is no action ${name}. The actions are ${ACTIONS.map((it) => it.name).join(', ')}.`);

const { values, positionals } = parseArgs({
  allowPositionals: process.argv.includes('--coverage'),
  options: {
    seed: { type: 'string', default: String(randomInt(1e6)) },
    minutes: { type: 'string', default: '20' },
    rounds: { type: 'string' },
    coverage: { type: 'boolean' },
  },
});
const [seed, minutes] = ['seed', 'minutes'].map((it) => wholeNumber(it, values[it]));
const rounds = values.rounds?.split(',').map((round) => round.split('+').map(actionNamed));

if (values.coverage) {
  const records = positionals.map((file) => JSON.parse(readFileSync(file, 'utf8')));
  process.stdout.write(`${describeCoverage(ACTIONS, records)}\n`);
  process.exit(0);
}

const random = seededRandom(seed);
const setting = settingOf(seed, random.fork('setting'));
const missing =
  (await serverOfSeries('9.7')).skip ||
  (setting.kind === 'mysql-upgrade' && (await serverOfSeries('8.4')).skip) ||
  (setting.store === 's3' && withoutMinio);
if (missing) refuse(`Cannot rehearse seed ${seed}: ${missing}`);
// The download needs the machine's network.
const released = setting.kind === 'operator-upgrade' ? await releasedRoot(LAST_RELEASE) : null;
if (!isInOwnNetwork() && spawnSync('unshare', ['--net', 'tc', '-V']).status === 0) {
  process.argv.push('--seed', String(seed));
  enterOwnNetwork();
}

const folder = join(CURRENT_ROOT, '.build/rehearse', `${seed}-${Date.now().toString(36)}`);
mkdirSync(folder, { recursive: true });
const network = isInOwnNetwork() ? await LoopbackNetwork.open(folder) : null;
say(`Rehearsing ${JSON.stringify(setting)}`);
if (network === null) say('Partitions are left out, because they need root and tc.');
const stage = new Stage(setting, random.fork('load'), network);
const record: RunRecord = { setting, rounds: [], peaks: {}, minutes: 0, writes: 0 };
try {
  await stage.start(released);
  await rehearse(stage, { minutes, rounds, hasNetwork: network !== null }, random, record);
  say(`Seed ${seed} passed: ${record.rounds.length} rounds, ${record.writes} acknowledged writes.`);
} catch (error) {
  record.failure = error.message;
  const played = record.rounds.map((round) => round.map(({ name }) => name).join('+')).join(',');
  say(`Seed ${seed} FAILED: ${error.stack}\nTo repeat it: --seed ${seed} --rounds ${played}`);
  await saveEvidence(stage, folder);
} finally {
  writeFileSync(join(folder, 'record.json'), `${JSON.stringify(record)}\n`);
  say(`Peaks: ${JSON.stringify(record.peaks)}. The record is in ${folder}.`);
  await stage.close();
}
// An action can still be waiting after its partner has failed.
process.exit(record.failure === undefined ? 0 : 1);
