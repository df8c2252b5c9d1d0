import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chooseBase, planReplay } from '../src/job/prove-plan.ts';
import { gtids, WRITER } from './archiver/an-archive.ts';
import { aManifest, idOf } from './backups/a-backup.ts';

const [FIRST, BASE, TARGET] = [aManifest(2, 3), aManifest(5, 2), aManifest(9, 1)];
const good = (manifest) => ({ manifest, failure: null });
const span = (before, own, writer = WRITER) => {
  return { writer, before: gtids(before), gtids: gtids(own), lastCommitMs: 1, segments: [] };
};
const plan = (spans, more = {}, target = TARGET) =>
  planReplay({ backups: [], archive: { spans, marker: null }, ...more }, BASE, target);

it('a proof starts from the backup that a restore would choose', () => {
  const choose = (earlier, unusable = []) =>
    chooseBase({ backups: [...earlier, good(TARGET)], unusable }, TARGET);
  assert.equal(choose([good(FIRST), good(BASE)], [{ id: idOf(3) }]), BASE);
  assert.equal(choose([good(FIRST), { manifest: BASE, failure: 'bad' }]), FIRST);
  assert.equal(choose([good(FIRST)], [{ id: BASE.id, problem: 'cut' }]).outcome, 'Failed');
  assert.equal(choose([]).outcome, 'Skipped');
  assert.match(choose([good({ ...BASE, mysql: { version: '8.4.2' } })]).message, /upgraded/);
});

it('a proof replays exactly the transactions of the backup', () => {
  const target = { ...TARGET, gtids: String(gtids('1-7:9')) };
  const { spans } = plan([span('', '1-6'), span('1-6', '7-10'), span('1-10', '11')], {}, target);
  assert.deepEqual(
    spans.map((it) => it.gtids),
    [gtids('6'), gtids('7:9')],
  );
});

it('a gap fails a proof, unless retention or a time as a standby explains it', () => {
  const late = [span('1-7', '8-10')];
  assert.match(plan(late).message, /lacks 2 transaction.*:6-7$/);
  assert.equal(plan(late, { pruned: gtids('1-6') }).outcome, 'Failed');
  assert.equal(plan([span('', '1-8')]).outcome, 'Failed');
  assert.equal(plan(late, { pruned: gtids('1-7') }).outcome, 'Skipped');
  const promoted = { ...WRITER, term: 3, base: String(gtids('1-7')) };
  assert.match(plan([span('1-7', '8-10', promoted)]).message, /standby/);
});
