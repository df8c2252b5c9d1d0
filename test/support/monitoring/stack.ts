/** Debian's Prometheus and Alertmanager on loopback, with the shipped rules and a webhook receiver. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { parse, stringify } from 'yaml';
import { freePorts } from '../machine/ports.ts';
import { ROOT } from './alert-cases.ts';
import { startServer } from './programs.ts';

export type MonitoringStack = Awaited<ReturnType<typeof startMonitoring>>;

/** A member as a target, with the labels that the PodMonitor radondb-members gives it. */
export function memberTarget(cluster, { name, local }) {
  return {
    targets: [`${local.mysqlAddress.split(':')[0]}:9104`],
    labels: {
      job: 'radondb-system/radondb-members',
      namespace: 'default',
      cluster,
      mysql_cluster: cluster,
      pod: name,
    },
  };
}

export async function startMonitoring(folder, targets) {
  const [prometheus, alertmanager] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const received = [];
  const receiver = createServer((request, response) => {
    void json(request).then(({ alerts }) => {
      received.push(...alerts);
      response.end();
    });
  }).listen(0, '127.0.0.1');
  await once(receiver.unref(), 'listening');
  const file = (name, content) => {
    writeFileSync(join(folder, name), stringify(content));
    return join(folder, name);
  };
  const { spec } = parse(readFileSync(join(ROOT, 'manifests/monitoring/rules.yaml'), 'utf8'));
  const routing = file('alertmanager.yaml', {
    route: { receiver: 'test', group_by: ['...'], group_wait: '0s', group_interval: '1s' },
    receivers: [
      { name: 'test', webhook_configs: [{ url: `http://127.0.0.1:${receiver.address().port}/` }] },
    ],
  });
  const scraping = file('prometheus.yaml', {
    global: { evaluation_interval: '1s' },
    rule_files: [file('rules.yaml', spec)],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
    scrape_configs: [
      { job_name: 'test', scrape_interval: '2s', honor_labels: true, static_configs: targets },
    ],
  });
  const stops = await Promise.all([
    startServer(
      'prometheus-alertmanager',
      [
        `--config.file=${routing}`,
        `--storage.path=${join(folder, 'alertmanager')}`,
        `--web.listen-address=${alertmanager}`,
        // An empty address disables the gossip listener, which would bind every interface.
        '--cluster.listen-address=',
      ],
      `http://${alertmanager}/-/ready`,
    ),
    startServer(
      'prometheus',
      [
        `--config.file=${scraping}`,
        `--storage.tsdb.path=${join(folder, 'prometheus')}`,
        `--web.listen-address=${prometheus}`,
      ],
      `http://${prometheus}/-/ready`,
    ),
  ]);
  const api = async (path, parameters = {}) => {
    const url = `http://${prometheus}/api/v1/${path}?${String(new URLSearchParams(parameters))}`;
    const { status, data, error } = await (await fetch(url)).json();
    assert.equal(status, 'success', `${JSON.stringify(parameters)}: ${error}`);
    return data;
  };
  return {
    /** The alerts that Alertmanager has delivered, in order. */
    received,
    api,
    /** The current values of an expression. */
    values: async (query) =>
      (await api('query', { query })).result.map(({ value }) => Number(value[1])),
    close: async () => {
      await Promise.all(stops.map((stop) => stop()));
      receiver.close();
    },
  };
}
