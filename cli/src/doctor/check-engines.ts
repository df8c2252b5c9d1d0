/** Looks for tables of disabled engines with SQL, because agents up to 0.5.0 do not report them. */
import { isTrue, localName, type MysqlCluster } from '@radondb/api';
import { describeDisabledEngines, TABLE_ENGINE_ADVICE } from '@radondb/api/status';
import { TABLES_OF_DISABLED_ENGINES } from '@radondb/mysql/sql';
import { messageOf, nameList } from '@radondb/runtime';
import type { Context } from '../context.ts';
import { isKube, type KubeOptions } from '../kube/kube-options.ts';
import { connectToPrimary } from '../transfer/connection.ts';
import { withEndpoint } from '../with-endpoint.ts';
import { type Finding, warning } from './finding.ts';

export async function checkEngines(
  context: Context,
  options: KubeOptions,
  clusters: readonly MysqlCluster[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const cluster of clusters) {
    if (!isTrue(cluster, 'Available') || isTrue(cluster, 'TablesNotInnodb')) continue;
    const { namespace = 'default', name } = cluster.metadata;
    const check = `cluster ${namespace}/${name}`;
    const target = {
      name: isKube(context, options) ? name : localName(cluster.metadata),
      endpoint: 'primary',
    } as const;
    await withEndpoint(context, { ...options, namespace }, target, async (login) => {
      await using connection = await connectToPrimary(login);
      const tables = (await connection.rows(TABLES_OF_DISABLED_ENGINES)).flat();
      const message = `TablesNotInnodb: ${describeDisabledEngines(nameList(tables))}`;
      if (tables.length > 0) findings.push(warning(check, message, TABLE_ENGINE_ADVICE));
    }).catch((error: unknown) => {
      const message = `The engines of its tables were not checked: ${messageOf(error)}`;
      findings.push(warning(check, message, 'run the query in docs/guides/table-engines.md'));
    });
  }
  return findings;
}
