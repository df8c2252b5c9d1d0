/** Evaluates every case in test/alerts with Prometheus' own rule engine. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { stringify } from 'yaml';
import { RULES_FOLDER } from '../../scripts/src/monitoring/alert-rules.ts';
import { FEATURES, promtoolRules, promtoolTests, ROOT } from '../support/monitoring/alert-cases.ts';
import { skipWithout } from '../support/monitoring/programs.ts';

const skip = await skipWithout('promtool');
const folder = mkdtempSync(join(tmpdir(), 'radondb-alerts-'));
after(() => rmSync(folder, { recursive: true }));

function promtool(...args) {
  const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: folder, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
}

for (const file of FEATURES) {
  test(`the alerts of ${file.feature} fire and stay quiet as their cases say`, { skip }, () => {
    promtool('check', 'rules', join(ROOT, RULES_FOLDER, `${file.feature}.yaml`));
    writeFileSync(join(folder, 'rules.yaml'), stringify(promtoolRules(file)));
    writeFileSync(join(folder, 'cases.yaml'), stringify(promtoolTests(file, 'rules.yaml')));
    promtool('test', 'rules', 'cases.yaml');
  });
}
