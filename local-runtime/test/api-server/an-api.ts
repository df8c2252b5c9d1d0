import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { KubeClient } from '@radondb/kube';
import { type ApiServer, startApiServer } from '../../src/api-server/index.ts';
import { clientOf } from '../../src/control-plane/connection.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const QUIET = { info: () => {}, warn: () => {}, error: () => {}, debug: () => {} };

/** Starts the built-in API server in this process, and stops it after the test. */
export async function anApi(
  t: TestContext,
): Promise<{ readonly server: ApiServer; readonly client: KubeClient }> {
  const dataDir = join(temporaryFolder(t), 'api');
  const server = await startApiServer({ dataDir, log: QUIET, signal: t.signal });
  const { client, close } = clientOf(server);
  t.after(async () => {
    close();
    await server.close().catch(() => {});
  });
  return { server, client };
}
