/** MysqlUsers and MysqlDatabases of a local cluster. */
import { MYSQL_DATABASES, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import { withAccess } from '../../../cli/src/kube/with-access.ts';
import type { DemoCluster } from './radondb-command.ts';

const apiVersion = 'radondb.com/v1';

export function declaredObjects(
  demo: DemoCluster,
  { cluster = 'demo', namespace = 'default' } = {},
) {
  const api = (work) =>
    withAccess({ env: {}, terminal: null }, { data: demo.data, requestTimeout: 20_000 }, (it) =>
      work(it.client, { ...it.call, fieldManager: 'test' }),
    );
  const clusterRef = { name: cluster, namespace: 'default' };
  const create = (resource, object) => api((client, call) => client.create(resource, object, call));
  const find = async (resource, name) =>
    (await api((client, call) => client.list(resource, { namespace }, call))).items.find(
      ({ metadata }) => metadata.name === name,
    );
  /** Resolves to the condition Ready once it is true or the object has stalled. */
  const settled = async (resource, name) => {
    let conditions = [];
    await demo.eventually(`${name} to settle`, async () => {
      conditions = (await find(resource, name)).status?.conditions ?? [];
      return conditions.some((it) => /^(Ready|Stalled)$/.test(it.type) && it.status === 'True');
    });
    return conditions.find(({ type }) => type === 'Ready');
  };
  const remove = async (resource, name) => {
    await api((client, call) => client.delete(resource, { name, namespace }, call));
    await demo.eventually(`${name} to go`, async () => !(await find(resource, name)));
  };
  return {
    create,
    find,
    settled,
    patch: (resource, name, value) =>
      api((client, call) =>
        client.patch(resource, { name, namespace }, { type: 'merge', value }, call),
      ),
    delete: (resource, name) =>
      api((client, call) => client.delete(resource, { name, namespace }, call)),
    async generatedUser(name: string, more = {}) {
      const object = { metadata: { name, namespace }, spec: { clusterRef, ...more } };
      await create(MYSQL_USERS, { apiVersion, kind: 'MysqlUser', ...object });
      return await settled(MYSQL_USERS, name);
    },
    async user(name: string, password: string, more = {}) {
      const metadata = { name, namespace };
      const data = { password: Buffer.from(password).toString('base64') };
      await create(SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata, data });
      const spec = { clusterRef, passwordSecretRef: { name }, ...more };
      await create(MYSQL_USERS, { apiVersion, kind: 'MysqlUser', metadata, spec });
      return await settled(MYSQL_USERS, name);
    },
    async database(name: string, more = {}) {
      const [metadata, spec] = [
        { name, namespace },
        { clusterRef, ...more },
      ];
      await create(MYSQL_DATABASES, { apiVersion, kind: 'MysqlDatabase', metadata, spec });
      return await settled(MYSQL_DATABASES, name);
    },
    deleteUser: (name: string) => remove(MYSQL_USERS, name),
    deleteDatabase: (name: string) => remove(MYSQL_DATABASES, name),
    /** `ok`, or the number of MySQL's error. */
    async login(user: string, password: string): Promise<string> {
      const options = [`-u${user}`, `-p${password}`, '-Dinformation_schema', '-e', 'DO 1'];
      const { code, err } = await demo.run('mysql', cluster, '--', ...options);
      return code === 0 ? 'ok' : (/ERROR (\d+)/.exec(err)?.[1] ?? err);
    },
  };
}
