/** Updates of a MysqlCluster that are forbidden even if the new object is valid. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MysqlClusterSpec } from '../src/v1/mysql-cluster.ts';
import { validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { aCluster } from './builders.ts';
import { at } from './cluster-with.ts';

describe('an update', () => {
  it('may not downgrade MySQL or change an immutable setting', () => {
    const before = aCluster({ mysql: { config: { lower_case_table_names: 1 } } });
    const after = aCluster({ mysql: { version: '8.4' } });
    assert.deepEqual(
      validateMysqlClusterUpdate(before, after).problems.map(({ field }) => field),
      ['spec.mysql.version', 'spec.mysql.config.lower_case_table_names'],
    );
    assert.deepEqual(
      validateMysqlClusterUpdate(aCluster(), before).problems.map(({ field }) => field),
      at('lower_case_table_names'),
    );
  });

  it('may respell an immutable setting, or state its default', () => {
    const problemsOf = (...sizes: readonly (string | number | undefined)[]): number => {
      const [before, after] = sizes.map((it) =>
        aCluster({ mysql: { config: it === undefined ? {} : { innodb_page_size: it } } }),
      );
      return validateMysqlClusterUpdate(before ?? aCluster(), after).problems.length;
    };
    for (const same of ['16k', '16K', 16_384, '16384', undefined]) {
      assert.equal(problemsOf(16_384, same), 0, String(same));
      assert.equal(problemsOf(same, '16k'), 0, String(same));
      assert.equal(problemsOf(same, '8k'), 1, String(same));
    }
    const table = aCluster({ mysql: { config: { lower_case_table_names: 0 } } });
    assert.deepEqual(validateMysqlClusterUpdate(aCluster(), table).problems, []);
  });

  it('of the version must also change the image', () => {
    const before = aCluster({ mysql: { version: '8.4', image: 'mysql:8.4' } });
    const problemsOf = (mysql: NonNullable<MysqlClusterSpec['mysql']>): readonly string[] =>
      validateMysqlClusterUpdate(before, aCluster({ mysql })).problems.map(
        ({ field, message }) => `${field}: ${message}`,
      );
    assert.match(
      problemsOf({ version: '9.7', image: 'mysql:8.4' }).join(),
      /^spec\.mysql\.image: is still mysql:8\.4, .* an image of 9\.7.*remove the field/,
    );
    assert.deepEqual(problemsOf({ version: '9.7', image: 'mysql:9.7' }), []);
    assert.deepEqual(problemsOf({ version: '9.7' }), []);
    assert.deepEqual(problemsOf({ version: '8.4', image: 'mysql:8.4.6' }), []);
  });

  it('may not omit the version, which would start an irreversible upgrade', () => {
    const before = aCluster({ mysql: { version: '8.4' } });
    const { problems } = validateMysqlClusterUpdate(before, aCluster({ replicas: 5 }));
    assert.deepEqual(
      problems.map(({ field, reason }) => [field, reason]),
      [['spec.mysql.version', 'FieldValueRequired']],
    );
  });

  it('may change the rest', () => {
    const after = aCluster({ replicas: 5, mysql: { version: '9.7' } });
    assert.equal(
      validateMysqlClusterUpdate(aCluster({ mysql: { version: '8.4' } }), after).cluster,
      after,
    );
  });
});
