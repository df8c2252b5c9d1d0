import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { LOCAL_STORE } from '@radondb/api';
import { withLocalBackups } from '../../src/cluster/local-backups.ts';

const cluster = (spec = {}) => ({ kind: 'MysqlCluster', metadata: { name: 'demo' }, spec });
const backupOf = (manifest, stored, mode = '') =>
  withLocalBackups(manifest, stored, { RADONDB_LOCAL_BACKUPS: mode }).spec.backup;

describe('the backup store of a local cluster', () => {
  it('is the local folder for a new cluster', () => {
    assert.deepEqual(backupOf(cluster(), null), { store: LOCAL_STORE });
  });

  it('is not added to a cluster that was created without it', () => {
    assert.equal(backupOf(cluster(), cluster()), undefined);
  });

  it('stays when the manifest changes', () => {
    const stored = cluster({ backup: { store: LOCAL_STORE } });
    assert.deepEqual(backupOf(cluster({ replicas: 5 }), stored, 'off'), { store: LOCAL_STORE });
  });

  it('is the one in the manifest, if it names one', () => {
    const backup = { store: { s3: { bucket: 'backups' } } };
    assert.equal(backupOf(cluster({ backup }), null), backup);
  });

  it('follows RADONDB_LOCAL_BACKUPS', () => {
    assert.equal(backupOf(cluster(), null, 'off'), undefined);
    assert.equal(backupOf(cluster(), null, 'manual').automatic, false);
    assert.throws(() => backupOf(cluster(), null, 'no'), /must be one of on, manual, off/);
  });
});
