import type { Writer } from '../apply/server-side-apply.ts';
import { apiVersionOf } from '../kinds/resource.ts';
import { type Api, timestamp, type WriteRequest } from './context.ts';

/** Describes a request for the tracking of field ownership. */
export function writerOf(api: Api, request: WriteRequest): Writer {
  const { resource, subresource, fieldManager } = request;
  return {
    manager: fieldManager,
    apiVersion: apiVersionOf(resource),
    subresource,
    // The `managedFields` entry of the scale subresource has no timestamp.
    now: subresource === 'scale' ? '' : timestamp(api.now()),
    schema: resource.schema,
    ignores: (property) =>
      subresource === 'status'
        ? property !== 'status'
        : resource.hasStatus && property === 'status',
  };
}
