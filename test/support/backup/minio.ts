/** A real S3 server on loopback, with one bucket. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CREDENTIAL_FILES, storeVariables } from '@radondb/api/backup';
import { findMinio, MINIO_MISSING } from '../../../lib/binaries/src/minio.ts';
import { freePorts } from '../machine/ports.ts';

// No test may ask a cloud's metadata service for credentials.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const program = await findMinio(process.env);
/** For the `skip` option of a test. */
export const withoutMinio = program === null && `MinIO is ${MINIO_MISSING}`;

export type Minio = Awaited<ReturnType<typeof startMinio>>;

/**
 * @param options.host an address of this machine that the test has set up
 * @param options.tls PEM texts; the server then speaks HTTPS
 */
export async function startMinio(
  options: { host?: string; tls?: { cert: string; key: string }; env?: NodeJS.ProcessEnv } = {},
) {
  if (program === null) throw new Error(String(withoutMinio));
  const { host: address = '127.0.0.1', tls } = options;
  const host = address.includes(':') ? `[${address}]` : address;
  const folder = await mkdtemp(join(tmpdir(), 'minio-'));
  const [port] = await freePorts(1);
  const bucket = 'backups';
  const credentialsDir = join(folder, 'credentials');
  const credentials = { accessKeyId: 'test-access-key', secretAccessKey: 'test-secret-key' };
  // MinIO takes a folder of its drive for a bucket.
  for (const name of [`data/${bucket}`, 'certs', 'credentials']) {
    await mkdir(join(folder, name), { recursive: true });
  }
  if (tls !== undefined) {
    await writeFile(join(folder, 'certs/public.crt'), tls.cert);
    await writeFile(join(folder, 'certs/private.key'), tls.key);
  }
  /** Writes the files of a mounted credentials Secret. */
  const mountCredentials = async (keys = credentials) => {
    await writeFile(join(credentialsDir, CREDENTIAL_FILES.accessKeyId), keys.accessKeyId);
    await writeFile(join(credentialsDir, CREDENTIAL_FILES.secretAccessKey), keys.secretAccessKey);
  };
  let kill = async () => {};
  /** Starts the server on the same port and data. Other keys replace the old ones. */
  const start = async (keys = credentials) => {
    const args = ['server', '--address', `${host}:${port}`, '--certs-dir', 'certs', 'data'];
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', program.file, ...args], {
      cwd: folder,
      env: {
        PATH: process.env['PATH'],
        HOME: folder,
        MINIO_ROOT_USER: keys.accessKeyId,
        MINIO_ROOT_PASSWORD: keys.secretAccessKey,
        MINIO_UPDATE: 'off',
        MINIO_BROWSER: 'off',
        MINIO_CALLHOME_ENABLE: 'off',
        MINIO_CI_CD: 'on',
        ...options.env,
      },
    });
    const exited = once(child, 'exit');
    kill = async () => {
      child.kill('SIGKILL');
      await exited;
    };
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (output += text));
    for (const deadline = Date.now() + 60_000; !output.includes('API: '); await sleep(50)) {
      if (child.exitCode === null && Date.now() < deadline) continue;
      await kill();
      throw new Error(`MinIO did not start: ${output}`);
    }
  };
  await mountCredentials();
  await start();
  const endpoint = `${tls === undefined ? 'http' : 'https'}://${host}:${port}`;
  return {
    endpoint,
    port: port!,
    bucket,
    credentials,
    /** The arguments of `openStore`. */
    settings: { s3: { bucket, endpoint } },
    mounts: { credentialsDir },
    /** The same mounts for a child process. */
    env: { [storeVariables().credentialsDir]: credentialsDir },
    mountCredentials,
    start,
    kill: () => kill(),
    /** Ends the server and removes its data. */
    async stop() {
      await kill();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
