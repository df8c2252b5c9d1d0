/** Disaster recovery with the plugin: the standby is a cluster in another namespace. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runCli } from '../../../cli/test/run-cli.ts';
import { untilTrue } from '../../nodes/cluster.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import mysql2 from '../../support/mysql/mysql2.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';

const NAMESPACE = 'standby';
const NAMES = ['--site', 'east', '--peer-site', 'west'];

export const SITE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a standby site is added',
    wholeWithinMs: 240_000,
    act: async (stage) => void (await addStandby(stage)),
  },
  {
    name: 'a standby site replaces its volume',
    act: async (stage) => {
      const standby = await addStandby(stage);
      await standby.patch({ storage: { size: '2Gi' } });
      const read = (what: string, path: string) =>
        standby.kubectl(['get', what, '--ignore-not-found', '-o', `jsonpath={${path}}`]);
      const isReplaced = async () =>
        (await read('pvc/data-demo-0', '.spec.resources.requests.storage')) === '2Gi' &&
        (await read('myc/demo', '.status.storage.replacement')) === '';
      await untilTrue('the volume is replaced', stage.signal, isReplaced, 420_000);
      await standby.kubectl(['wait', 'myc/demo', '--for=condition=Ready', '--timeout=50s']);
      const here = ['--kubeconfig', stage.nodes.controlPlane.kubeconfig];
      const line = ['verify', 'demo', '--site', '-n', NAMESPACE, ...here];
      const { code, out, err } = await runCli(line, process.env, { isPlugin: true });
      assert.equal(code, 0, `${out}${err}`);
      stage.say(out.trim());
    },
  },
  {
    name: 'a standby site becomes active and hands back',
    isOutage: true,
    act: async (stage) => {
      const standby = await addStandby(stage);
      const login = { ...(await standby.credentials()), host: (await standby.services()).primary };
      await assert.rejects(mysql2.createConnection(login), /the active site, east/);
      await site(stage, 'switch', '--to', 'west');
      const west = await mysql2.createConnection(login);
      await west.query('CREATE DATABASE written_at_west').finally(() => west.destroy());
      await site(stage, 'switch', '--to', 'east');
      await stage.writesGoOn();
      const east = await mysql2.createConnection({
        ...login,
        host: (await stage.mysql.services()).any,
      });
      await east.query('DROP DATABASE written_at_west').finally(() => east.destroy());
      await standby.kubectl(['delete', 'myc', standby.name]);
    },
  },
];

async function site({ nodes, mysql, say }: Stage, command: string, ...args: string[]) {
  const here = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', mysql.namespace];
  const there = ['--peer-namespace', NAMESPACE, '--timeout', '200s'];
  const line = ['site', command, mysql.name, ...args, ...here, ...there];
  const { code, out, err } = await runCli(line, process.env, { isPlugin: true });
  assert.equal(code, 0, `${out}${err}`);
  say(`${err}${out}`.trim());
}

/** It can be repeated. The standby is declared here so that it has a single member. */
async function addStandby(stage: Stage): Promise<DeployedCluster> {
  const { nodes, mysql } = stage;
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
  await applyTo(nodes.kubectl, join(nodes.folder, 'standby.json'), [namespace]);
  await site(stage, 'pair', ...NAMES, '--secrets-only');
  const standby = new DeployedCluster(nodes, NAMESPACE, mysql.name);
  const sites = { self: 'west', peer: { name: 'east' }, active: 'east', term: 1 };
  await standby.create({ replicas: 1, sites: { ...sites, secretName: `${mysql.name}-link` } });
  await site(stage, 'pair', ...NAMES);
  const wait = (cluster: DeployedCluster, what: string, condition: string) =>
    cluster.kubectl(['wait', what, `--for=condition=${condition}`, '--timeout=120s'], 130_000);
  await wait(mysql, `myc/${mysql.name}`, 'ConfigApplied');
  await stage.whole();
  await wait(standby, `pod/${standby.name}-0`, 'Ready');
  return standby;
}
