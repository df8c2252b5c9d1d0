/** How the application account of a cluster logs in, from its Secret. */
import { credentialsSecretName, type Login } from '@radondb/api';
import { isNotFound, secretData } from '@radondb/kube';
import { SECRETS } from '@radondb/kube/resources';
import { NotFoundError } from '@radondb/runtime/command';
import { getCluster } from './clusters.ts';
import type { KubeAccess } from './connect.ts';

export interface KubeLogin extends Login {
  /** The CA bundle as PEM. Empty if the operator is of a release that does not publish it. */
  readonly ca: string;
}

/** Hosts are names that hold inside of the Kubernetes cluster. */
export async function kubeLogin(
  access: KubeAccess,
  name: string,
  endpoint: 'primary' | 'replicas',
): Promise<KubeLogin> {
  const { client, namespace, call, command, place } = access;
  const secretName = credentialsSecretName(name);
  const secret = await client
    .get(SECRETS, { namespace, name: secretName }, call)
    .catch(async (error: unknown) => {
      if (!isNotFound(error)) throw error;
      await getCluster(access, name);
      throw new NotFoundError(
        `The Secret ${secretName} does not exist yet: the controller creates it with the cluster. See ${command} status ${name}${place}`,
      );
    });
  const data = secretData(secret);
  const text = (key: string): string => data[key] ?? '';
  const [user, password] = [text('username'), text('password')];
  if (user === '' || password === '')
    throw new NotFoundError(
      `The Secret ${secretName} has no username or no password, so it was modified. Set the annotation radondb.com/rotate-credentials on the MysqlCluster to generate a new password`,
    );
  return {
    ...{ user, password, caFile: null },
    ca: text('ca.crt'),
    host: text(endpoint === 'primary' ? 'host' : 'replicas-host'),
    port: Number(text('port') || '3306'),
    database: text('database') || null,
  };
}
