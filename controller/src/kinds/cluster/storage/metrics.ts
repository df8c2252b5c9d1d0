/** The storage conditions of all clusters as a metric, computed from the cache at each scrape. */
import { Gauge, type Registry } from 'prom-client';
import { MYSQL_CLUSTERS } from '../../../runtime/resources.ts';
import type { Sources } from '../../../sources.ts';
import { storedStatus } from '../status/part.ts';
import { STORAGE_CONDITIONS } from './reasons.ts';

const TYPES: readonly string[] = Object.values(STORAGE_CONDITIONS);

export function registerStorageMetrics(registry: Registry, caches: Pick<Sources, 'of'>): void {
  new Gauge({
    name: 'radondb_storage_condition',
    help: '1 for each storage condition that a cluster has, with its reason.',
    labelNames: ['namespace', 'cluster', 'condition', 'reason'],
    registers: [registry],
    collect() {
      this.reset();
      for (const cluster of caches.of(MYSQL_CLUSTERS).store.values()) {
        const { namespace = '', name } = cluster.metadata;
        for (const { type, reason } of storedStatus({ cluster }).conditions ?? [])
          if (TYPES.includes(type))
            this.set({ namespace, cluster: name, condition: type, reason }, 1);
      }
    },
  });
}
