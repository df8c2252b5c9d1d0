import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MIGRATING } from '../../../src/ha/core/migration.ts';
import { afterElect, initialSiteState, noteSite } from '../../../src/ha/core/site.ts';

const note = (site, compared) => noteSite(site, { kind: 'verified', epoch: 1, compared }, 1);
const begun = { request: '', sourceStartedAt: 100 };
const site = note(initialSiteState(MIGRATING), { ...begun, tables: { a: 1 } });

test('the progress of a comparison adds up, and that of another one replaces it', () => {
  const after = (more) => note(site, { ...begun, tables: { b: 2 }, ...more }).compared.tables;
  assert.deepEqual(after({}), { a: 1, b: 2 });
  assert.deepEqual(after({ request: 'again' }), { b: 2 });
  assert.deepEqual(after({ sourceStartedAt: 200 }), { b: 2 });
});

test('the progress is dropped with the verification, and with the copy', () => {
  assert.equal(note(site, undefined).compared, undefined);
  assert.equal(afterElect(site, '').compared, undefined);
  assert.deepEqual(afterElect(site, 'u:1').compared, site.compared);
});
