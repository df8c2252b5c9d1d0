/** The driver as tests use it. Without TLS, it fetches the RSA key of a server only if asked to. */
import { once } from 'node:events';
import callbacks from 'mysql2';
import driver, { type Connection, type ConnectionOptions, type PoolOptions } from 'mysql2/promise';

export type * from 'mysql2/promise';

const trusting = <T extends object>(options: T | string) => ({
  allowPublicKeyRetrieval: true,
  ...(typeof options === 'string' ? { uri: options } : options),
});

export async function createConnection(options: ConnectionOptions | string): Promise<Connection> {
  // A handshake that is cut can fail twice, and the driver's promise listens only once.
  const ignore = () => {};
  const core = callbacks.createConnection(trusting(options)).on('error', ignore);
  await once(core, 'connect');
  // Like the driver's promise, it ignores the loss of a connection that is idle.
  return core.off('error', ignore).once('error', ignore).promise();
}

export const createPool = (options: PoolOptions) => driver.createPool(trusting(options));

// biome-ignore lint/style/noDefaultExport: it stands in for the driver's
export default { ...driver, createConnection, createPool };
