/** Stands in for cluster DNS: a file with the address of each Service, by its DNS names. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { recordOf } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { messageOf } from '@radondb/runtime';
import type { Logger } from 'pino';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

export function hostsOf(services: Iterable<KubeObject>): Readonly<Record<string, string>> {
  const entries = [...services].flatMap(({ metadata, spec }) => {
    const { clusterIP } = recordOf(spec);
    if (typeof clusterIP !== 'string' || clusterIP === 'None') return [];
    const { name, namespace = 'default' } = metadata;
    const names = ['', '.svc', '.svc.cluster.local'].map((end) => `${name}.${namespace}${end}`);
    return [...names, ...(namespace === 'default' ? [name] : [])].map((it) => [it, clusterIP]);
  });
  return Object.fromEntries(entries);
}

/** @returns a function that rewrites the file if the Services have changed */
export function keepHostsFile(
  file: string,
  logger: Logger,
): (services: Iterable<KubeObject>) => void {
  let latest = '';
  let writing = Promise.resolve();
  return (services) => {
    const text = JSON.stringify(hostsOf(services));
    if (text === latest) return;
    latest = text;
    writing = writing
      .then(async () => {
        await mkdir(dirname(file), { recursive: true });
        await writeFileAtomic(file, latest);
      })
      .catch((error: unknown) => {
        logger.warn({ file, reason: messageOf(error) }, 'cannot write the addresses of Services');
      });
  };
}
