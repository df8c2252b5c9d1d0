import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { warnOfIgnored } from '../src/validate/local.ts';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { aCluster } from './builders.ts';

const fields = (findings) => findings.map(({ field }) => field);
const update = (before, after) =>
  validateMysqlClusterUpdate(aCluster({ storage: before }), aCluster(after && { storage: after }));

describe('spec.storage', () => {
  it('needs a maximum for expansion that is not below the size', () => {
    const problemsOf = (expand) =>
      fields(validateMysqlCluster(aCluster({ storage: { size: '20Gi', expand } })).problems);
    assert.deepEqual(problemsOf({ maximum: '20Gi' }), []);
    assert.deepEqual(problemsOf({ maximum: '19Gi' }), ['spec.storage.expand.maximum']);
    assert.deepEqual(problemsOf({ step: '10Gi' }), ['spec.storage.expand.maximum']);
  });

  it('may shrink or change its class, with a warning', () => {
    for (const [after, field] of [
      [{ size: '5Gi' }, 'spec.storage.size'],
      [{ size: '20Gi', storageClassName: 'fast' }, 'spec.storage.storageClassName'],
    ]) {
      const { problems, warnings } = update({ size: '20Gi' }, after);
      assert.deepEqual([problems, fields(warnings)], [[], [field]]);
    }
    assert.deepEqual(update({ size: '20Gi' }, { size: '30Gi' }).warnings, []);
  });

  it('may not be left out when that would replace the volumes', () => {
    assert.deepEqual(fields(update({ size: '20Gi', storageClassName: 'fast' }).problems), [
      'spec.storage.size',
      'spec.storage.storageClassName',
    ]);
    assert.deepEqual(update({ size: '10Gi' }).problems, []);
  });

  it('has no effect on a local cluster, and neither has the replacement of lost members', () => {
    const cluster = aCluster({
      storage: { expand: { maximum: '1Ti' } },
      ha: { replaceLostMembers: { enabled: true } },
    });
    assert.deepEqual(fields(warnOfIgnored(cluster)), [
      'spec.storage',
      'spec.ha.replaceLostMembers',
    ]);
  });
});
