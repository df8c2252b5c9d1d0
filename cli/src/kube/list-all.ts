/** A list with all of its pages. */
import {
  isGone,
  type KubeObject,
  type ListPage,
  type ListQuery,
  type Resource,
} from '@radondb/kube';
import type { KubeAccess } from './connect.ts';

const PAGE = 500;

/** @throws ApiError, ApiUnreachableError */
export async function listAll(
  { client, call }: Pick<KubeAccess, 'client' | 'call'>,
  resource: Resource,
  query: Pick<ListQuery, 'namespace' | 'labelSelector'>,
): Promise<readonly KubeObject[]> {
  const found: KubeObject[] = [];
  let next: Pick<ListQuery, 'continueToken'> = {};
  do {
    let page: ListPage;
    try {
      page = await client.list(resource, { ...query, ...next, limit: PAGE }, call);
    } catch (error) {
      if (next.continueToken === undefined || !isGone(error)) throw error;
      // The server remembers a list for some minutes only: once more, all at once.
      return (await client.list(resource, query, call)).items;
    }
    found.push(...page.items);
    next = page.continueToken === undefined ? {} : { continueToken: page.continueToken };
  } while (next.continueToken !== undefined);
  return found;
}
