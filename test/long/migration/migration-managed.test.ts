/** The check of imitated managed services: as they are created, and as the guide prepares them. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { imitate, SERVICES } from '../../support/migration/managed-sources.ts';
import { migrateCheck } from '../../support/migration/migration-check.ts';
import { SourceServer } from '../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

const { installation, skip } = await serverOfSeries('8.0');

const EVERYWHERE = ['warning PrivilegesRemoved'];
const OLDER = { restrict_fk_on_non_standard_key: 'OFF' };
const AMAZON = { ...OLDER, sql_mode: '', local_infile: 'ON' };
const EXPECTED = {
  rds: {
    errors: ['BinlogNotRowFormat', 'BinlogRetentionShort', 'GtidsOff'],
    fixes: /binlog_format=ROW in the parameter group.*rds_set_configuration/s,
    config: AMAZON,
    warnings: ['NativePasswords'],
  },
  aurora: {
    errors: ['BinlogRetentionShort', 'GtidsOff'],
    fixes: /DB cluster\), and then raise the GTID mode one step at a time: ON_PERMISSIVE, ON\./,
    config: AMAZON,
    warnings: ['NativePasswords', 'ReadOnlyBypassed'],
  },
  cloudSql: {
    errors: [],
    fixes: /does not stop their writes at the cutover: 'admin'@'%'\./,
    config: OLDER,
    warnings: ['ReadOnlyBypassed'],
  },
  azure: {
    errors: ['BinlogRetentionShort', 'GtidsOff', 'LetterCaseDiffers'],
    fixes: /Set binlog_expire_logs_seconds = 86400 in the server parameters/,
    config: { ...OLDER, lower_case_table_names: '1', sql_generate_invisible_primary_key: 'ON' },
    warnings: [],
  },
};

for (const [name, expected] of Object.entries(EXPECTED))
  it(`${name} passes the check once it is prepared as the findings say`, { skip }, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'radondb-managed-'));
    const source = new SourceServer(installation, folder);
    let service: Awaited<ReturnType<typeof imitate>> | undefined;
    t.after(async () => {
      await service?.stop().catch(() => {});
      await source.kill();
      await rm(folder, { recursive: true });
    });
    service = await imitate(source, SERVICES[name]);
    await assert.rejects(service.asAdmin('SET GLOBAL super_read_only = ON'), { errno: 1227 });

    const first = await migrateCheck(source, folder);
    const errors = first.reasons.filter((it) => it.startsWith('error')).map((it) => it.slice(6));
    assert.deepEqual(errors, expected.errors, first.out);
    assert.match(first.out, expected.fixes);
    assert.doesNotMatch(first.out, /SET GLOBAL|my\.cnf/);
    assert.deepEqual(first.pasted, expected.config);

    await service.prepare();
    const { code, out, reasons } = await migrateCheck(source, folder, { config: first.pasted });
    const warnings = [...EVERYWHERE, ...expected.warnings.map((it) => `warning ${it}`)];
    assert.deepEqual([code, reasons], [0, warnings.sort()], out);
    assert.doesNotMatch(out, /rds\w*admin|AWS_|cloud(sql(?!super)|iam)|azure_super|'root'/);
  });
