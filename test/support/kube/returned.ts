/** Deletes and creates objects as a disaster and Velero do. */
import type { Json } from '../../integration/controller/api-call.ts';
import { type Site, until } from '../sites/site.ts';

/** The object without its status and UID. */
export function exported({ apiVersion, kind, metadata, spec }: Json): Json {
  const { name, labels, annotations, finalizers } = metadata;
  return { apiVersion, kind, metadata: { name, labels, annotations, finalizers }, spec };
}

/** Removes the object but not its data. @returns its path */
export async function lose(site: Site, { kind, metadata }: Json): Promise<string> {
  const path = `${kind.toLowerCase()}s/${metadata.name}`;
  if ((await site.get(path)) === null) return path;
  if (kind === 'Backup') await site.patch(path, { spec: { reclaimPolicy: 'Retain' } });
  // Our own finalizer keeps the object for the patch that removes all of them.
  await site.patch(path, { metadata: { finalizers: ['example.com/test'] } });
  await site.delete(path);
  await site.patch(path, { metadata: { finalizers: [] } });
  await until(`${path} is gone`, async () => (await site.get(path)) === null);
  return path;
}
