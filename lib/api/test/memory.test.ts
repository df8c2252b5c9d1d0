import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fits, planMemory } from '../src/my-cnf/memory.ts';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { aCluster } from './builders.ts';

const MIB = 1024 * 1024;
const planOf = (limitMib: number) => planMemory(limitMib * MIB, null);

/**
 * The measured MiB of mysqld 9.7.4 and its agent with a full buffer pool and 32 clients, by the
 * number of workers. The pool's pages are excluded.
 */
const SEEN = { 512: [333, 4], 1024: [486, 8] } as const;

describe('the memory of a member', () => {
  it('stays 10% below the limit with a full buffer pool', () => {
    for (const [limit, [others, workersThen]] of Object.entries(SEEN)) {
      const { poolMib, workers } = planOf(Number(limit));
      const all = poolMib + others + (workers - workersThen) * 10;
      assert.ok(all <= 0.9 * Number(limit), `${limit}: ${all}`);
    }
  });

  it('gives half of a large limit to the buffer pool, in sizes that InnoDB does not round up', () => {
    assert.deepEqual(
      [1024, 1536, 2048, 4096, 65_536].map((limit) => planOf(limit).poolMib),
      [384, 768, 1024, 2048, 32_768],
    );
    for (let limit = 512; limit < 40_000; limit += 100) {
      const { poolMib, instances } = planOf(limit);
      assert.ok(poolMib <= 128 || poolMib % (128 * instances) === 0, `${limit}: ${poolMib}`);
      assert.ok(fits(poolMib * MIB, limit * MIB), `${limit}: ${poolMib}`);
    }
  });

  it('determines the number of applier workers, unless the user sets it', () => {
    assert.deepEqual(
      [512, 1024, 2048, 4096, 65_536].map((limit) => planOf(limit).workers),
      [5, 10, 20, 32, 32],
    );
    assert.equal(planMemory(null, null).workers, 16);
    assert.equal(planMemory(1024 * MIB, 30).workers, 30);
    assert.ok(planMemory(1024 * MIB, 30).poolMib < planOf(1024).poolMib);
  });
});

describe('the memory of the workers', () => {
  const backup = { store: { s3: { bucket: 'backups' } } };
  const limited = (memory, more) =>
    aCluster({ mysql: { resources: { limits: { memory } } }, ...more });
  const texts = ({ warnings }) => warnings.map(({ field, message }) => `${field} ${message}`);

  it('does not fit into 512Mi with backups, and the warning names a size that works', () => {
    const validation = validateMysqlCluster(limited('512Mi', { backup }));
    assert.deepEqual(validation.problems, []);
    assert.match(texts(validation)[0], /^spec.backup can cause an OOM kill.*raise it to 768Mi$/);
    for (let mib = 768; mib < 9_000; mib += 64)
      assert.deepEqual(texts(validateMysqlCluster(limited(`${mib}Mi`, { backup }))), [], `${mib}`);
    const unarchived = { backup: { ...backup, archive: { enabled: false } } };
    assert.deepEqual(texts(validateMysqlCluster(limited('512Mi', unarchived))), []);
  });

  it('needs a restart if a worker is enabled beside a buffer pool that was sized without it', () => {
    const more = { binlog: { endpoint: true }, logs: { audit: { enabled: true } } };
    const update = (before, memory) =>
      texts(validateMysqlClusterUpdate(before, limited(memory, more)));
    assert.match(update(limited('1Gi'), '1Gi')[0], /restart the cluster/);
    assert.deepEqual(
      [update(limited('1Gi', more), '1Gi'), update(limited('4Gi'), '4Gi')],
      [[], []],
    );
  });
});
