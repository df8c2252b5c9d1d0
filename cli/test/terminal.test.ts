import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { widthOf } from '../src/output/table.ts';
import { processTerminal } from '../src/terminal.ts';
import { toYaml } from '../src/yaml-documents.ts';

const ESC = '\u001b';
const hostile = fc.string({
  unit: fc.constantFrom(
    ESC,
    '[',
    '31m',
    '2J',
    ';',
    '\r',
    '\n',
    '\t',
    '\0',
    '\u009b',
    '\u202e',
    'a',
    ' ',
  ),
});

/** What reaches a terminal with colours. */
function shown(print) {
  let text = '';
  const stream = { isTTY: true, write: (it) => (text += it) };
  print(processTerminal({}, { stdout: stream, stderr: stream }));
  return text;
}

test('an escape sequence in a name does not reach standard output or standard error', () => {
  const script = `const { processTerminal } = await import('${import.meta.resolve('../src/terminal.ts')}');
    processTerminal({}).out('a\\x1b[31mb\\n');`;
  const args = ['--conditions=@radondb/source', '--input-type=module', '-e', script];
  assert.equal(execFileSync(process.execPath, args, { encoding: 'utf8' }), 'a\\u001b[31mb\n');
  assert.equal(
    shown((it) => it.err('a\rb')),
    'a\\u000db',
  );
});

test("only the command's own colours and cursor movements are obeyed", async () => {
  await fc.assert(
    fc.property(hostile, (text) => {
      const all = shown((it) => it.out(`${it.paint('red', text)}${text}${it.control('K')}`));
      const own = [`${ESC}[31m`, `${ESC}[39m`, `${ESC}[K`];
      assert.deepEqual(all.match(/[^\P{Cc}\n\t](?:\[\d*[mK])?|\u202e/gu), own);
    }),
    { seed: 36 },
  );
  shown((it) => assert.equal(widthOf(it.paint('bold', it.paint('red', 'abc'))), 3));
});

test('JSON, YAML and data keep their values', async () => {
  await fc.assert(
    fc.property(hostile, (text) => {
      const value = { [text]: [text, text.repeat(30)] };
      assert.deepEqual(JSON.parse(shown((it) => it.out(JSON.stringify(value, null, 2)))), value);
      assert.deepEqual(parse(shown((it) => it.out(toYaml(value)))), value);
      assert.equal(
        shown((it) => it.data(text)),
        text,
      );
    }),
    { seed: 36 },
  );
});

test('no command writes to the terminal by itself', () => {
  const cwd = `${import.meta.dirname}/../src`;
  const writes = /process\.std(?:out|err)\.write|console\./;
  assert.deepEqual(
    globSync('**/*.ts', { cwd })
      .filter((file) => writes.test(readFileSync(`${cwd}/${file}`, 'utf8')))
      .toSorted(),
    ['unread-output.ts'],
  );
});
