import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import {
  ANNOTATION_OF,
  OPERATIONS,
  type OperationRequest,
  readRequest,
  writeRequest,
} from '../src/index.ts';

const asked = (operation: (typeof OPERATIONS)[number], text: string) =>
  readRequest(operation, { [ANNOTATION_OF[operation]]: text });

describe('a request by annotation', () => {
  it('is parsed in its usual forms', () => {
    assert.deepEqual(asked('switchover', '2026-11-27T16:00:00Z'), {
      operation: 'switchover',
      id: '2026-11-27T16:00:00Z',
      to: null,
      timeoutMs: 10_000,
    });
    assert.deepEqual(asked('switchover', ' a1  to=demo-2 timeout=30s '), {
      operation: 'switchover',
      id: 'a1',
      to: 'demo-2',
      timeoutMs: 30_000,
    });
    assert.deepEqual(asked('restart-member', 'a1 member=demo-0'), {
      operation: 'restart-member',
      id: 'a1',
      member: 'demo-0',
    });
    assert.deepEqual(asked('rebuild', 'a1 member=demo-0'), {
      operation: 'rebuild',
      id: 'a1',
      member: 'demo-0',
    });
    assert.deepEqual(asked('restart', 'since monday'), {
      operation: 'restart',
      id: 'since monday',
    });
  });

  it('is null when the annotation is absent or empty', () => {
    for (const operation of OPERATIONS) {
      assert.equal(readRequest(operation, undefined), null);
      assert.equal(readRequest(operation, {}), null);
      assert.equal(asked(operation, '  '), null);
    }
  });

  it('that is invalid keeps its ID and shows the correct syntax', () => {
    for (const text of [
      'a1 demo-2',
      'a1 to=',
      'a1 to=demo-1 to=demo-2',
      'a1 to=../x',
      'a1 timeout=0s',
      'a1 timeout=soon',
      'a1 member=demo-1',
      `${'x'.repeat(64)}`,
      '-a to=demo-1',
      '$(reboot)',
    ]) {
      const request = asked('switchover', text);
      assert.ok(request !== null && 'problem' in request, text);
      assert.match(request.problem, /radondb\.com\/switchover .*It must be ID/);
    }
    const request = asked('restart-member', 'a1');
    assert.ok(request !== null && 'problem' in request);
    assert.equal(request.id, 'a1');
    assert.match(request.problem, /does not name a member/);
  });

  it('is read back as it was written', async () => {
    const id = fc.stringMatching(/^[A-Za-z0-9][A-Za-z0-9._:+-]{0,62}$/);
    const member = fc.stringMatching(/^[a-z]([-a-z0-9]{0,20}[a-z0-9])?$/);
    const request: fc.Arbitrary<OperationRequest> = fc.oneof(
      fc.record({
        operation: fc.constant('switchover' as const),
        id,
        to: fc.option(member),
        timeoutMs: fc.integer({ min: 1, max: 600_000 }),
      }),
      fc.record({ operation: fc.constant('restart' as const), id }),
      fc.record({
        operation: fc.constantFrom('restart-member' as const, 'rebuild' as const),
        id,
        member,
      }),
    );
    await fc.assert(
      fc.property(request, (it) =>
        assert.deepEqual(asked(it.operation, writeRequest(it)), { ...it }),
      ),
    );
  });

  it('any text is a request or a refusal, never a crash', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...OPERATIONS),
        fc.string({ unit: 'binary' }),
        (operation, text) => {
          const request = asked(operation, text);
          assert.ok(request === null || request.id.length <= 63);
        },
      ),
    );
  });
});
