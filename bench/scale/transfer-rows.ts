/** `import`, `dump` and `convert`. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Bench, Row } from './bench.ts';
import { type CommandUsage, run } from './measure.ts';

export const DUMP_OPTIONS = [
  ...['--single-transaction', '--routines', '--no-tablespaces'],
  ...['--set-gtid-purged=OFF', '--max-allowed-packet=1G'],
];

/** The checksums of the tables, and the numbers of the other objects. */
export async function contentOf(bench: Bench): Promise<string> {
  const tables = await bench.sql(["SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'"]);
  const names = tables.map(([name]) => `\`${name}\``).filter((it) => !it.includes('radondb~'));
  const counts = [
    'ROUTINES WHERE ROUTINE_SCHEMA',
    'VIEWS WHERE TABLE_SCHEMA',
    'REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA',
  ].map((it) => `(SELECT COUNT(*) FROM information_schema.${it} = 'bench')`);
  return `${await bench.sql([`CHECKSUM TABLE ${names}`])} ${await bench.sql([`SELECT ${counts}`])}`;
}

function importRow(name: string, size: number, input: string, isStreaming = false): Row {
  return {
    ...{ name: `import-${name}`, size, isStreaming },
    async prepare(bench, count) {
      await bench.inputs[input](bench.file, count);
      let expected: string | undefined;
      const load = async (work: () => Promise<CommandUsage>) => {
        await bench.reset();
        const usage = await bench.meter.measure(work);
        const content = await contentOf(bench);
        expected ??= content;
        assert.equal(content, expected);
        return usage;
      };
      return {
        ours: () =>
          load(() => bench.radondb(['import', 'demo', bench.file, '--database', 'bench'])),
        plain: () => load(() => bench.client('mysql', ['bench'], `"$@" < '${bench.file}'`)),
      };
    },
  };
}

function dumpRow(input: string, size: number, isStreaming = false): Row {
  return {
    ...{ name: `dump-${input}`, size, isStreaming },
    async prepare(bench, count) {
      await bench.sql(bench.inputs[input](count).create);
      const names = (await bench.sql(["SHOW DATABASES LIKE 'bench%'"])).flat();
      await bench.archived();
      const toFile = `"$@" > '${bench.file}'`;
      const options = [...DUMP_OPTIONS, '--databases', ...names];
      return {
        ours: () => bench.meter.measure(() => bench.radondb(['dump', 'demo', ...names], toFile)),
        plain: () => bench.meter.measure(() => bench.client('mysqldump', options, toFile)),
      };
    },
  };
}

export const CONVERT_ROW: Row = {
  ...{ name: 'convert-keys', size: 5_000, isAlone: true },
  async prepare({ inputs, file, meter }, keys) {
    await inputs.manifest(file, keys);
    const radondb = join(import.meta.dirname, '../../bin/radondb');
    await run('"$@"', [radondb, '--version']);
    return { ours: () => meter.measure(() => run('"$@"', [radondb, 'convert', '-f', file])) };
  },
};

export const TRANSFER_ROWS: readonly Row[] = [
  importRow('tables', 30, 'tablesScript'),
  importRow('routines', 50, 'routinesScript'),
  importRow('kilobytes', 3_000, 'rowsScript', true),
  importRow('single-rows', 300, 'singleRowsScript', true),
  importRow('statement', 300, 'blockScript'),
  dumpRow('rows', 20_000, true),
  dumpRow('value', 2_000),
  dumpRow('tables', 30),
  dumpRow('schemas', 20),
];
