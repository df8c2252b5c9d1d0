/**
 * Imitations of managed services on a plain MySQL 8.0: their accounts, default settings and
 * heartbeats, as their documentation describes them. Root stands for the provider's console.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { SOURCE_PRIVILEGES } from '../../../lib/migration/src/check/server-rules.ts';
import mysql from '../mysql/mysql2.ts';
import { MIGRATOR, query, type SourceServer } from './migration-source.ts';

/** The most powerful account that a customer gets. It has neither SUPER nor FILE. */
export const ADMIN = { user: 'admin', password: 'admin-password' };

const ORDINARY = `${SOURCE_PRIVILEGES.join(', ')}, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD,
  REFERENCES, INDEX, ALTER, SHOW DATABASES, CREATE TEMPORARY TABLES, EXECUTE, CREATE VIEW,
  CREATE ROUTINE, ALTER ROUTINE, CREATE USER, CREATE ROLE, DROP ROLE, APPLICATION_PASSWORD_ADMIN,
  ROLE_ADMIN, SET_USER_ID, XA_RECOVER_ADMIN`;

const adminThrough = (role: string, privileges: string) => `CREATE ROLE ${role};
  GRANT ${privileges} ON *.* TO ${role} WITH GRANT OPTION;
  CREATE USER admin IDENTIFIED BY '${ADMIN.password}' DEFAULT ROLE ${role}`;

const superuser = (account: string) =>
  `CREATE USER ${account}; GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`;

const AMAZON = `${superuser('rdsadmin@localhost')};
  CREATE USER rdsrepladmin IDENTIFIED BY 'unknown'; GRANT REPLICATION SLAVE ON *.* TO rdsrepladmin;
  CREATE TABLE mysql.rds_heartbeat2 (id INT PRIMARY KEY, value BIGINT);
  CREATE TABLE mysql.rds_configuration (name VARCHAR(100) PRIMARY KEY, value VARCHAR(100));
  INSERT INTO mysql.rds_configuration VALUES ('binlog retention hours', NULL);
  CREATE DEFINER = rdsadmin@localhost PROCEDURE mysql.rds_set_configuration(
    setting VARCHAR(30), hours INT) UPDATE mysql.rds_configuration SET value = hours WHERE name = setting`;

const AMAZON_OPTIONS = [
  '--default-authentication-plugin=mysql_native_password',
  '--default-time-zone=+00:00',
  '--gtid-mode=OFF_PERMISSIVE',
  '--enforce-gtid-consistency=OFF',
  '--local-infile=ON',
];
const ENABLE_GTIDS = `SET GLOBAL enforce_gtid_consistency = ON; SET GLOBAL gtid_mode = ON_PERMISSIVE;
  SET GLOBAL gtid_mode = ON`;
const KEEP_BINLOGS = "CALL mysql.rds_set_configuration('binlog retention hours', 168)";

interface Service {
  readonly options: readonly string[];
  readonly setup: string;
  /** What the guide tells the customer to change in the console, and to run as `ADMIN`. */
  readonly prepare: { readonly console?: string; readonly admin?: string };
  /** The provider writes it even while the server is read-only. */
  readonly heartbeat?: { readonly user: string; readonly format: string; readonly sql: string };
}

export const SERVICES = {
  rds: {
    options: [...AMAZON_OPTIONS, '--sql-mode=NO_ENGINE_SUBSTITUTION', '--binlog-format=MIXED'],
    setup: `${AMAZON}; ${adminThrough('rds_superuser_role', ORDINARY)}`,
    prepare: { console: `${ENABLE_GTIDS}; SET GLOBAL binlog_format = ROW`, admin: KEEP_BINLOGS },
    heartbeat: {
      user: 'rdsadmin',
      format: 'STATEMENT',
      sql: 'INSERT INTO mysql.rds_heartbeat2(id, value) values (1,?) ON DUPLICATE KEY UPDATE value = ?',
    },
  },
  aurora: {
    options: [...AMAZON_OPTIONS, '--sql-mode=', '--performance-schema=OFF'],
    setup: `${AMAZON}; ${adminThrough('rds_superuser_role', `${ORDINARY}, CONNECTION_ADMIN`)};
      CREATE ROLE AWS_LAMBDA_ACCESS, AWS_LOAD_S3_ACCESS, AWS_SELECT_S3_ACCESS;
      ${superuser('rdsrepladmin_priv_checks_user@localhost')}`,
    prepare: { console: ENABLE_GTIDS, admin: KEEP_BINLOGS },
  },
  cloudSql: {
    options: ['--partial-revokes=ON', '--performance-schema=OFF', '--max-allowed-packet=32M'],
    setup: `${["root@'127.0.0.1'", "root@'::1'", 'cloudsqlapplier@localhost'].map(superuser).join(';')};
      CREATE USER cloudsqlreplica IDENTIFIED WITH mysql_native_password BY 'unknown';
      GRANT REPLICATION SLAVE ON *.* TO cloudsqlreplica;
      CREATE USER cloudsqlimport@localhost, cloudsqlexport@localhost, cloudsqloneshot@'127.0.0.1',
        cloudsqlobservabilityadmin@localhost, cloudiamgroup IDENTIFIED WITH mysql_native_password;
      ${adminThrough('cloudsqlsuperuser', `${ORDINARY}, CONNECTION_ADMIN`)};
      REVOKE CREATE, DROP, ALTER ON mysql.* FROM cloudsqlsuperuser;
      CREATE TABLE mysql.heartbeat (id INT PRIMARY KEY, master_time BIGINT)`,
    prepare: {},
    heartbeat: {
      user: 'root',
      format: 'ROW',
      sql: 'INSERT INTO mysql.heartbeat VALUES (1, ?) ON DUPLICATE KEY UPDATE master_time = ?',
    },
  },
  azure: {
    options: [
      '--lower-case-table-names=1',
      '--default-time-zone=+00:00',
      '--binlog-expire-logs-seconds=0',
      '--binlog-row-image=MINIMAL',
      '--gtid-mode=OFF',
      '--enforce-gtid-consistency=OFF',
      '--require-secure-transport=ON',
      '--sql-generate-invisible-primary-key=ON',
    ],
    setup: `${['azure_superuser@localhost', "azure_superuser@'127.0.0.1'"].map(superuser).join(';')};
      CREATE USER admin IDENTIFIED BY '${ADMIN.password}';
      GRANT ${ORDINARY} ON *.* TO admin WITH GRANT OPTION`,
    prepare: {
      console: `SET GLOBAL gtid_mode = OFF_PERMISSIVE; ${ENABLE_GTIDS};
        SET GLOBAL binlog_expire_logs_seconds = 604800; SET GLOBAL binlog_row_image = FULL`,
    },
  },
} satisfies Record<string, Service>;

/** Far more often than any provider, so that no cutover fits between two heartbeats. */
const HEARTBEAT_MS = 10;

/** Creates `source` as a new instance of the service. Call `stop` before the server is killed. */
export async function imitate(source: SourceServer, service: Service) {
  await source.create(...service.options);
  await source.sql(`${service.setup}; DROP USER migrator`);
  const address = { host: source.host, port: source.port, ssl: { rejectUnauthorized: false } };
  const asAdmin = (text: string) => query({ ...address, ...ADMIN }, text);
  await asAdmin(`CREATE USER migrator IDENTIFIED BY ${mysql.escape(MIGRATOR.password)};
    GRANT ${SOURCE_PRIVILEGES.join(', ')} ON *.* TO migrator`);
  let isRunning = true;
  let beating: Promise<void> | undefined;
  if (service.heartbeat) {
    const { user, format, sql } = service.heartbeat;
    const session = await mysql.createConnection({ ...address, user });
    await session.query(`SET SESSION binlog_format = ${format}`);
    beating = (async () => {
      for (; isRunning; await sleep(HEARTBEAT_MS))
        await session.query(sql, [Date.now(), Date.now()]);
      await session.end();
    })();
  }
  return {
    asAdmin,
    async prepare(): Promise<void> {
      if (service.prepare.console) await source.sql(service.prepare.console);
      if (service.prepare.admin) await asAdmin(service.prepare.admin);
    },
    async stop(): Promise<void> {
      isRunning = false;
      await beating;
    },
  };
}
