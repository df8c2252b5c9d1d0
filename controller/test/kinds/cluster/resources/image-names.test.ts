/** CRI-O 1.34 refuses an image name without a registry, and adding one must restart nothing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { OPERATOR, World } from '../support/world.ts';

const SHORT = 'mysql:9.7.4';
const FULL = `docker.io/library/${SHORT}`;
const EXPORTER = 'docker.io/prom/mysqld-exporter:v0.18.0';
const imagesOf = (world, set = 'demo') =>
  world.get(STATEFUL_SETS, set).spec.template.spec.containers.map(({ image }) => image);
const withDefault = (image) => ({ ...OPERATOR, mysqlImages: { '9.7': image } });

test('the default images of a new cluster name their registry', async () => {
  const world = new World({ monitoring: { exporter: { enabled: true } } });
  world.operator = { ...OPERATOR, mysqlImages: DEFAULT_MYSQL_IMAGES };
  await converge(world);
  for (const image of [...imagesOf(world), ...Object.values(DEFAULT_MYSQL_IMAGES)])
    assert.match(image, /^docker\.io\/\w+\//);
});

test('another spelling reaches the templates and restarts no member', async () => {
  const world = await aRunningCluster({ mysql: { image: SHORT }, readers: { replicas: 1 } });
  for (const image of [FULL, `docker.io/${SHORT}`, SHORT]) {
    world.spec({ mysql: { image } });
    const { status } = await converge(world);
    assert.deepEqual([imagesOf(world), imagesOf(world, 'demo-reader')], [[image], [image]]);
    assert.deepEqual(
      [restarts(world), condition(status, 'PendingRestart')],
      [[], 'False AllCurrent'],
    );
    world.remove(PODS, 'demo-2');
    await converge(world);
  }
  world.spec({ mysql: { image: `mirror.example/library/${SHORT}` } });
  await converge(world);
  assert.equal(restarts(world).length, 5);
});

test('the same holds for the exporter and for sidecars', async () => {
  const sidecars = (...images) => images.map((image, index) => ({ name: `s${index}`, image }));
  const world = await aRunningCluster({
    monitoring: { exporter: { enabled: true } },
    pod: { sidecars: sidecars('busybox:1', 'team/tool:1', 'r.example/a') },
  });
  const full = ['docker.io/library/busybox:1', 'docker.io/team/tool:1', 'r.example/a'];
  world.spec({
    mysql: { image: 'docker.io/library/mysql:9.7' },
    monitoring: { exporter: { image: EXPORTER } },
    pod: { sidecars: sidecars(...full) },
  });
  await converge(world);
  assert.deepEqual([imagesOf(world).slice(1), restarts(world)], [[EXPORTER, ...full], []]);
});

test('a pod whose node refuses the old spelling is replaced, outside the window too', async () => {
  const maintenance = { schedule: '0 3 1 2 *', duration: '1h' };
  const world = await aRunningCluster({ mysql: { image: SHORT }, maintenance });
  const state = { waiting: { reason: 'ImageInspectError' } };
  world.edit(PODS, 'demo-1', { status: { containerStatuses: [{ name: 'mysql', state }] } });
  world.spec({ mysql: { image: FULL } });
  await reconcileOnce(world);
  world.tick('stateful-set');
  await converge(world);
  assert.deepEqual(restarts(world), ['delete Pod demo-1']);
});

for (const [before, after] of [
  [SHORT, FULL],
  ['mysql:9.7', SHORT],
  ['docker.io/library/mysql:9.7.1', FULL],
]) {
  test(`a cluster without an image keeps ${before} when the default becomes ${after}`, async () => {
    const world = new World();
    world.operator = withDefault(before);
    await converge(world);
    world.operator = withDefault(after);
    await converge(world);
    // This recreates the StatefulSet.
    world.spec({ storage: { size: '500Gi' } });
    await converge(world);
    assert.deepEqual([imagesOf(world), restarts(world)], [[before], []]);
  });
}
