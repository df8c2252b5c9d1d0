/** Disaster recovery with the plugin: the standby is a cluster in another namespace. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import mysql2 from 'mysql2/promise';
import { runCli } from '../../../cli/test/run-cli.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario } from '../scenario.ts';

const NAMESPACE = 'standby';

export const SITE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a standby site is added, becomes active and hands back',
    isOutage: true,
    wholeWithinMs: 240_000,
    act: async ({ nodes, mysql, say, whole, writesGoOn }) => {
      const site = async (...args: string[]): Promise<void> => {
        const here = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', mysql.namespace];
        const line = ['site', ...args, ...here, '--peer-namespace', NAMESPACE, '--timeout', '5m'];
        const { code, out, err } = await runCli(line, process.env, { isPlugin: true });
        assert.equal(code, 0, `${out}${err}`);
        say(out.trim());
      };
      const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
      await applyTo(nodes.kubectl, join(nodes.folder, 'standby.json'), [namespace]);
      const standby = new DeployedCluster(nodes, NAMESPACE, mysql.name);
      const sites = { self: 'west', peer: { name: 'east' }, active: 'east', term: 1 };
      await standby.create({ replicas: 1, sites: { ...sites, secretName: 'link' } });
      await site('pair', mysql.name, '--site', 'east', '--peer-site', 'west');
      await mysql.kubectl(
        ['wait', `myc/${mysql.name}`, '--for=condition=ConfigApplied', '--timeout=240s'],
        250_000,
      );
      await whole();
      await standby.kubectl(
        ['wait', 'pods', '--all', '--for=condition=Ready', '--timeout=120s'],
        130_000,
      );
      const login = { ...(await standby.credentials()), host: (await standby.services()).primary };
      await assert.rejects(mysql2.createConnection(login), /the active site, east/);
      await site('switch', mysql.name, '--to', 'west');
      await site('switch', mysql.name, '--to', 'east');
      await writesGoOn();
      await standby.kubectl(['delete', 'myc', mysql.name]);
    },
  },
];
