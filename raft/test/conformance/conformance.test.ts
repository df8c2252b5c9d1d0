import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuites, runSuiteFile } from './suites.ts';
import { verifyUpstream } from './upstream.ts';

const suites = findSuites(process.env);

if ('reason' in suites) {
  // This skip is not optional, so it fails in CI.
  it('conformance suites', { skip: suites.reason }, () => undefined);
} else {
  describe('the core answers byte for byte as the data-driven suites expect', () => {
    for (const file of suites.files) {
      it(file.name, () => {
        const { failure } = runSuiteFile(file, suites.templates);
        assert.equal(failure, null, failure ?? '');
      });
    }
  });
}

it('gives a reason to skip when there is no Go', () => {
  assert.match(JSON.stringify(findSuites({ PATH: import.meta.dirname })), /"reason":.*needs Go/);
});

it('refuses other files than the pinned ones, and a directory without suites', () => {
  assert.throws(() => verifyUpstream(import.meta.dirname), /has the checksum .* must have/);
  assert.throws(() => findSuites({ RAFT_SUITE_DIR: import.meta.dirname }), /RAFT_SUITE_DIR must/);
});
