/**
 * The conditions that only the controller knows as a metric, read from the cache at each scrape.
 */

import { conditionTraits } from '@radondb/api/status';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { Gauge, type Registry } from 'prom-client';
import type { Sources } from '../../../sources.ts';
import { storedStatus } from '../facts/stored-status.ts';

export function registerConditionMetrics(registry: Registry, caches: Pick<Sources, 'of'>): void {
  new Gauge({
    name: 'radondb_automation_condition',
    help: '1 for each condition of storage, memory, autoscaling, maintenance, roles, the proxy, sites, clocks, refusals and patches, with its reason.',
    labelNames: ['namespace', 'cluster', 'mysql_cluster', 'condition', 'reason'],
    registers: [registry],
    collect() {
      this.reset();
      for (const cluster of caches.of(MYSQL_CLUSTERS).store.values()) {
        const { namespace = '', name } = cluster.metadata;
        for (const { type, reason } of storedStatus({ cluster }).conditions ?? [])
          if (conditionTraits(type).metric)
            this.set({ namespace, cluster: name, mysql_cluster: name, condition: type, reason }, 1);
      }
    },
  });
}
