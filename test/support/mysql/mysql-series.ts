/** The real server of a MySQL series, for tests that need a particular one. */
import { findMysqlSeries, howToInstall, type MysqlInstallation } from '@radondb/binaries';
import { findRealMysqld } from './mysqld-sandbox.ts';

/** Pass `skip` to the test. It is false if and only if there is an installation. */
export async function serverOfSeries(
  series: '5.7' | '8.0' | '8.4' | '9.7',
): Promise<{ installation: MysqlInstallation; skip: string | false }> {
  const named = await findMysqlSeries(series, process.env);
  if (named !== null) return { installation: named, skip: false };
  const usual = await findRealMysqld();
  if ('installation' in usual && usual.installation.version.startsWith(`${series}.`)) {
    return { installation: usual.installation, skip: false };
  }
  return { installation: undefined!, skip: `no MySQL ${series}: ${howToInstall(series)}` };
}
