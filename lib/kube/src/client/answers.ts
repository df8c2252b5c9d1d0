/** Parses and validates responses of the API server, so that other code can rely on their shape. */
import { isRecord } from '@radondb/api';
import { apiVersionOf, type KubeObject, type Resource } from '../kube-object.ts';
import type { ListPage, WatchEvent } from '../ports.ts';
import { ApiError, type ApiErrorDetails } from './api-error.ts';

type Json = Readonly<Record<string, unknown>>;

/** @throws TypeError that says what is missing */
export function parseObject(value: unknown): KubeObject {
  if (!isRecord(value)) throw new TypeError('the response is not an object');
  const meta = value['metadata'];
  if (!isRecord(meta) || typeof meta['name'] !== 'string' || meta['name'] === '')
    throw new TypeError('the object has no metadata.name');
  if (typeof meta['uid'] !== 'string') throw new TypeError('the object has no metadata.uid');
  if (typeof meta['resourceVersion'] !== 'string')
    throw new TypeError('the object has no metadata.resourceVersion');
  return value as unknown as KubeObject;
}

/**
 * Restores apiVersion and kind, which the server omits from the items of a list.
 * @throws TypeError if the list is incomplete
 */
export function parseList(resource: Resource, value: unknown): ListPage {
  if (!isRecord(value)) throw new TypeError('the response is not a list');
  const items = itemsOf(value);
  const meta = value['metadata'];
  // Treating a response without items as an empty list would delete every cached object.
  if (!Array.isArray(items)) throw new TypeError('the list has no items');
  if (!isRecord(meta) || typeof meta['resourceVersion'] !== 'string')
    throw new TypeError('the list has no metadata.resourceVersion');
  const apiVersion = apiVersionOf(resource);
  const { kind } = resource;
  const token = meta['continue'];
  return {
    items: items.map((item) => ({ ...parseObject(item), apiVersion, kind })),
    resourceVersion: meta['resourceVersion'],
    ...(typeof token === 'string' && token !== '' ? { continueToken: token } : {}),
  };
}

/** The API server encodes an empty list as null, but only for metadata-only lists. */
function itemsOf(list: Json): unknown {
  const isEmpty = list['items'] === null && list['kind'] === 'PartialObjectMetadataList';
  return isEmpty ? [] : list['items'];
}

/** @throws ApiError for an ERROR event; TypeError or SyntaxError for a malformed line */
export function parseWatchEvent(line: string): WatchEvent {
  const event: unknown = JSON.parse(line);
  if (!isRecord(event)) throw new TypeError('the watch event is not an object');
  const { type, object } = event;
  switch (type) {
    case 'ADDED':
    case 'MODIFIED':
    case 'DELETED':
      return { type, object: parseObject(object) };
    case 'BOOKMARK': {
      const meta = isRecord(object) ? object['metadata'] : undefined;
      const version = isRecord(meta) ? meta['resourceVersion'] : undefined;
      if (typeof version !== 'string') throw new TypeError('the bookmark has no resourceVersion');
      return { type, resourceVersion: version };
    }
    case 'ERROR':
      throw parseStatus(0, object);
    default:
      throw new TypeError(`unknown type of watch event: ${String(type)}`);
  }
}

/** Converts an error body, usually a metav1.Status, to an ApiError. `status` is the HTTP status. */
export function parseStatus(status: number, value: unknown, retryAfterSeconds?: number): ApiError {
  const body = isRecord(value) && value['kind'] === 'Status' ? value : {};
  const code = typeof body['code'] === 'number' ? body['code'] : status;
  const reason = typeof body['reason'] === 'string' ? body['reason'] : '';
  const message =
    typeof body['message'] === 'string' && body['message'] !== ''
      ? body['message']
      : `the API server answered ${code}`;
  const details: ApiErrorDetails = isRecord(body['details']) ? body['details'] : {};
  const wait = retryAfterSeconds === undefined ? {} : { retryAfterSeconds };
  return new ApiError({ code, reason, message, details: { ...details, ...wait } });
}
