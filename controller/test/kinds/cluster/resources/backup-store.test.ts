import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterConfig } from '../../../../src/kinds/cluster/resources/config-map.ts';
import { podTemplate, revisionOf } from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { serviceAccount } from '../../../../src/kinds/cluster/resources/service-account.ts';
import { aModel } from './a-model.ts';

const S3 = { s3: { bucket: 'backups', credentialsSecret: 'keys', caSecret: 'ca' } };
const KEY = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const revision = (backup) => revisionOf(podTemplate(aModel({ backup })));

describe('a cluster with spec.backup', () => {
  it('tells its agents the store, with the defaults of the archive', () => {
    assert.deepEqual(clusterConfig(aModel({ backup: { store: S3 } })).backup, {
      namespace: 'shop',
      store: S3,
      archive: { enabled: true, intervalMs: 500 },
      recipients: [],
    });
  });

  it('mounts the Secrets of the store so that a missing one cannot stop a member', () => {
    const { volumes, containers } = podTemplate(aModel({ backup: { store: S3 } })).spec;
    const { secret } = volumes.find(({ name }) => name === 'store-credentials');
    assert.deepEqual([secret.secretName, secret.optional], ['keys', true]);
    const [{ env, volumeMounts }] = containers;
    const { value } = env.find(({ name }) => name === 'RADONDB_STORE_CREDENTIALS_DIR');
    assert.equal(
      volumeMounts.find(({ mountPath }) => mountPath === value).name,
      'store-credentials',
    );
  });

  it('keeps the private key out of the members', () => {
    const encryption = { recipients: [KEY], identitySecret: 'private-key' };
    const model = aModel({ backup: { store: S3, encryption } });
    assert.doesNotMatch(JSON.stringify([podTemplate(model), clusterConfig(model)]), /private-key/);
  });

  it('annotates the service account for workload identity', () => {
    const serviceAccountAnnotations = { 'eks.amazonaws.com/role-arn': 'role' };
    const { object } = serviceAccount(aModel({ backup: { store: S3, serviceAccountAnnotations } }));
    assert.equal(object.metadata.annotations['eks.amazonaws.com/role-arn'], 'role');
  });

  it('labels the pods for workload identity on AKS, and otherwise mounts the Secret', () => {
    const azure = { account: 'shop', container: 'backups' };
    const credentialsSecret = 'keys';
    for (const [store, expected] of [
      [{ azure }, ['true', undefined]],
      [{ azure: { ...azure, credentialsSecret } }, [undefined, 'keys']],
      [{ gcs: { bucket: 'backups', credentialsSecret } }, [undefined, 'keys']],
    ]) {
      const { metadata, spec } = podTemplate(aModel({ backup: { store } }));
      const volume = spec.volumes.find(({ name }) => name === 'store-credentials');
      const label = metadata.labels['azure.workload.identity/use'];
      assert.deepEqual([label, volume?.secret.secretName], expected);
    }
  });

  it('restarts its members only for settings that they use', () => {
    const plain = revision({ store: S3 });
    assert.notEqual(plain, revision(undefined));
    for (const change of [
      { store: { volume: { claimName: 'nfs' } } },
      { archive: { enabled: false } },
      { encryption: { recipients: [KEY] } },
      { serviceAccountAnnotations: { role: 'a' } },
    ])
      assert.notEqual(revision({ store: S3, ...change }), plain, JSON.stringify(change));
    const forJobs = { job: { maxBandwidth: '5Mi' }, automatic: false, maxAge: '2h' };
    assert.equal(revision({ store: S3, ...forJobs }), plain);
  });
});
