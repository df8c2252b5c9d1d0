import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import {
  type MysqlCluster,
  parseApiError,
  parseSwitchoverAnswer,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import { codeOf, timeoutSignal } from '@radondb/runtime';
import { LOOPBACK, NotFoundError, RuntimeFailedError } from '@radondb/runtime/command';
import { responseOf } from '@radondb/runtime/http';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { type ControlAddress, readControlAddress } from './address.ts';
import type { RuntimeInfo } from './server.ts';

/** The command line's client for the control API of the local runtime. */
export interface RuntimeClient {
  info(): Promise<RuntimeInfo>;
  clusters(): Promise<readonly MysqlCluster[]>;
  /** The clusters with additional details for display. */
  views(): Promise<readonly ClusterView[]>;
  /** @throws RuntimeFailedError with the agent's message, or NotFoundError */
  switchover(cluster: string, order: SwitchoverRequest): Promise<SwitchoverAnswer>;
  down(): Promise<void>;
}

const ANSWER_WITHIN_MS = 5_000;

/** @returns null if the local runtime of this data folder is not running */
export async function connectRuntime(layout: DataFolderLayout): Promise<RuntimeClient | null> {
  const address = await readControlAddress(layout);
  if (address === null) return null;
  const client = runtimeClient(address);
  try {
    await client.info();
    return client;
  } catch (error) {
    const code = codeOf(error);
    if (code === 'ECONNREFUSED' || code === 'ENOENT' || code === 'ECONNRESET') return null;
    throw error;
  }
}

function runtimeClient(address: ControlAddress): RuntimeClient {
  const list = async <T>(path: string): Promise<readonly T[]> =>
    ((await send(address, 'GET', path)) as { readonly items: T[] }).items;
  return {
    // Unlike an agent, the server has the same version, so its responses are not validated.
    info: async () => (await send(address, 'GET', '/v1/info')) as RuntimeInfo,
    clusters: () => list('/v1/clusters'),
    views: () => list('/v1/views'),
    switchover: async (cluster, order) => {
      const path = `/v1/clusters/${encodeURIComponent(cluster)}/switchover`;
      const withinMs = order.timeoutMs + ANSWER_WITHIN_MS;
      return parseSwitchoverAnswer(await send(address, 'POST', path, { body: order, withinMs }));
    },
    down: async () => {
      await send(address, 'POST', '/v1/down');
    },
  };
}

async function send(
  address: ControlAddress,
  method: string,
  path: string,
  { body, withinMs = ANSWER_WITHIN_MS }: { body?: object; withinMs?: number } = {},
): Promise<unknown> {
  const target =
    address.kind === 'socket'
      ? { socketPath: address.path }
      : { host: LOOPBACK, port: address.port };
  const headers = {
    ...(address.kind === 'port' && { authorization: `Bearer ${address.token}` }),
    ...(body && { 'content-type': 'application/json' }),
  };
  const signal = timeoutSignal(withinMs);
  const outgoing = request({ ...target, method, path, headers, signal });
  const response = await responseOf(outgoing, body && JSON.stringify(body)).catch(
    (cause: unknown) => {
      if (!signal.aborted) throw cause;
      const message = `The local runtime did not answer within ${withinMs / 1_000} s`;
      throw new RuntimeFailedError(message, { cause });
    },
  );
  const value = await json(response);
  const status = response.statusCode ?? 0;
  if (status >= 200 && status < 300) return value;
  const { code, message } = parseApiError(value);
  throw code === 'not-found' ? new NotFoundError(message) : new RuntimeFailedError(message);
}
