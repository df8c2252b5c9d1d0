/** A cluster without `spec.mysql.version` gets the settings of 9.7, even if its image has 8.4. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { LATEST_DEFAULTS_VERSION, USER_SECTION, withDefaultConfig } from '@radondb/api';
import { memberMyCnf } from '../../../lib/backup/src/restore/replay-settings.ts';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  it(`MySQL ${series} starts with the default settings of 9.7`, { skip }, async (t) => {
    const config = withDefaultConfig({}, LATEST_DEFAULTS_VERSION, '9.7');
    const [, section] = memberMyCnf({ mysql: { config } }).split(USER_SECTION);
    const options = [...section.matchAll(/^(\w+) = (.*)$/gm)].map(
      ([, name, value]) => `--${name}=${value}`,
    );
    const server = await startBareServer(installation, options);
    t.after(() => server.close());
    const variables = Object.fromEntries(await server.sql('SHOW GLOBAL VARIABLES'));
    assert.equal(variables.binlog_row_event_max_size, '1048576');
    assert.equal(variables.innodb_native_foreign_keys, series === '9.7' ? 'ON' : undefined);
  });
}
