/** Makes converted clusters copy and follow the RadonDB clusters that they come from. Pure. */
import { recordOf, textOf } from '@radondb/api';
import type { Note } from './old-object.ts';

/** Both clusters run at once, and their Services and StatefulSets would have the same names. */
const SUFFIX = '-new';

type Plain = Record<string, unknown>;

interface Conversion {
  readonly objects: readonly Plain[];
  readonly notes: readonly Note[];
}

export function withMigration({ objects, notes }: Conversion): Conversion {
  const cluster = objects.find(({ kind }) => kind === 'MysqlCluster');
  const name = textOf(recordOf(cluster?.['metadata'])['name']);
  const steps = [
    'spec.mysql.version is 8.4 with mysql_native_password, so that the accounts come along with their passwords. MySQL 9.7 lacks that plugin',
    `the new cluster is ${name}${SUFFIX}, and migrates from the Service ${name}-leader. Create the account and the Secret ${name}-migration first: see docs/guides/migrate-from-radondb.md`,
    'spec.bootstrap.migrate.tls is Required: set it to Disabled if the source has no TLS',
  ].map((message) => ({ field: '', message }));
  return {
    objects: objects.map((object) =>
      object === cluster ? migrating(object, name) : moved(object),
    ),
    notes: [...notes, ...(cluster === undefined ? [] : steps)],
  };
}

function migrating(cluster: Plain, name: string): Plain {
  const migrate = {
    host: `${name}-leader`,
    credentialsSecret: `${name}-migration`,
    tls: 'Required',
  };
  const spec = recordOf(cluster['spec']);
  const old = recordOf(spec['mysql']);
  const config = { ...recordOf(old['config']), mysql_native_password: 'ON' };
  const mysql = { version: '8.4', ...old, config };
  return {
    ...cluster,
    metadata: { ...recordOf(cluster['metadata']), name: `${name}${SUFFIX}` },
    spec: { ...spec, mysql, bootstrap: { migrate }, migration: { cutOver: false } },
  };
}

function moved(object: Plain): Plain {
  const spec = recordOf(object['spec']);
  const reference = recordOf(spec['clusterRef']);
  if (reference['name'] === undefined) return object;
  const clusterRef = { ...reference, name: `${textOf(reference['name'])}${SUFFIX}` };
  return { ...object, spec: { ...spec, clusterRef } };
}
