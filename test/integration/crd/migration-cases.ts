import type { RuleCase } from './case.ts';

const migrate = { host: 'mysql.example.com', credentialsSecret: 'source' };
const sites = { self: 'east', peer: { name: 'west' }, active: 'east', term: 1, secretName: 'link' };

export const MIGRATION_CASES: readonly RuleCase[] = [
  {
    kind: 'MysqlCluster',
    name: 'a source host with a port',
    good: { bootstrap: { migrate } },
    bad: { bootstrap: { migrate: { ...migrate, host: 'mysql.example.com:3306' } } },
    refused: [{ field: 'spec.bootstrap.migrate.host', message: 'must be a host name' }],
  },
  {
    kind: 'MysqlCluster',
    name: 'a selected schema with a quote in its name',
    good: { bootstrap: { migrate: { ...migrate, schemas: { include: ['shop'] } } } },
    bad: { bootstrap: { migrate: { ...migrate, schemas: { include: ["sh'op"] } } } },
    refused: [{ field: 'spec.bootstrap.migrate.schemas.include[0]', message: 'without quotes' }],
  },
  {
    kind: 'MysqlCluster',
    name: 'a new name for the schema radondb with a space',
    good: { bootstrap: { migrate: { ...migrate, schemas: { renameRadondbTo: 'data' } } } },
    bad: { bootstrap: { migrate: { ...migrate, schemas: { renameRadondbTo: 'my data' } } } },
    refused: [{ field: 'spec.bootstrap.migrate.schemas.renameRadondbTo', message: 'lowercase' }],
  },
  {
    kind: 'MysqlCluster',
    name: 'a bootstrap with a restore and a migration',
    good: { bootstrap: { migrate } },
    bad: { bootstrap: { migrate, restore: { from: { cluster: { name: 'old' } } } } },
    refused: [{ field: 'spec.bootstrap', message: 'exactly one of restore and migrate' }],
  },
  {
    kind: 'MysqlCluster',
    name: 'a cutover without a source',
    good: { bootstrap: { migrate }, migration: { cutOver: false } },
    bad: { migration: { cutOver: false } },
    refused: [{ field: 'spec.migration', message: 'requires spec.bootstrap.migrate' }],
  },
  {
    kind: 'MysqlCluster',
    name: 'a migration into one of two sites',
    good: { sites },
    bad: { sites, bootstrap: { migrate } },
    refused: [{ field: 'spec.sites', message: 'cannot be combined with spec.bootstrap.migrate' }],
  },
];
