import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { validateMysqlCluster } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import { parseManifest } from '../../../../../lib/api/src/validate/manifest.ts';
import { podFacts } from '../../../../src/kinds/cluster/facts/pods.ts';
import { networkPolicy } from '../../../../src/kinds/cluster/resources/network-policy.ts';
import { podTemplate, revisionOf } from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { aModel } from './a-model.ts';

const modelWith = (exporter) => aModel({ monitoring: { exporter } });
const clusterWith = (exporter) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec: { monitoring: { exporter } },
});

describe('spec.monitoring.exporter', () => {
  it('changes no pod while it is not enabled', () => {
    const template = podTemplate(modelWith({ enabled: false, image: 'other:1' }));
    assert.deepEqual(template, podTemplate(aModel()));
  });

  it('restarts the pods when it is enabled or changed', () => {
    const specs = [{}, { enabled: true }, { enabled: true, collectors: ['info_schema.tables'] }];
    assert.equal(new Set(specs.map((it) => revisionOf(podTemplate(modelWith(it))))).size, 3);
  });

  it('adds a restricted sidecar that sees neither the data, the Secrets nor the API token', () => {
    const collectors = ['info_schema.tables', 'info_schema.tables'];
    const model = modelWith({ enabled: true, collectors, resources: { limits: { cpu: 1 } } });
    const [mysql, sidecar] = podTemplate(model).spec.containers;
    assert.deepEqual(sidecar.securityContext, mysql.securityContext);
    assert.deepEqual(new Set(sidecar.volumeMounts.map(({ name }) => name)), new Set(['exporter']));
    assert.ok(sidecar.volumeMounts.some(({ mountPath }) => mountPath.endsWith('/serviceaccount')));
    assert.deepEqual(sidecar.resources, { limits: { cpu: '1' } });
    assert.deepEqual(
      sidecar.args.filter((it) => it.startsWith('--collect')),
      ['--collect.info_schema.tables'],
    );
    assert.match(JSON.stringify(networkPolicy(model).object), /"port":9105/);
  });

  it('is seen to be down while its container waits', () => {
    const isDown = (state) => {
      const status = { containerStatuses: [{ name: 'mysqld-exporter', state }] };
      const objects = new Map([[objectKey('Pod', 'demo-0'), { metadata: {}, status }]]);
      return podFacts({ objects }, ['demo-0'])[0].isExporterDown;
    };
    assert.equal(isDown({ waiting: { reason: 'ImagePullBackOff' } }), true);
    assert.equal(isDown({ running: {} }), false);
  });

  it('refuses an unknown collector, and a request above its limit', () => {
    const fields = (exporter) =>
      validateMysqlCluster(clusterWith(exporter)).problems.map(({ field }) => field);
    assert.deepEqual(fields({ collectors: ['tables'] }), [
      'spec.monitoring.exporter.collectors[0]',
    ]);
    const resources = { requests: { memory: '64Mi' }, limits: { memory: '32Mi' } };
    assert.deepEqual(fields({ resources }), ['spec.monitoring.exporter.resources.requests.memory']);
  });

  it('is refused for a local cluster, with the reason', () => {
    const { clusters, problems } = parseManifest([clusterWith({ enabled: true })]);
    assert.deepEqual(clusters, []);
    assert.match(problems[0].message, /a local cluster cannot run the image/);
  });
});
