import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command, Option } from 'commander';
import { createProgram } from '../src/program.ts';
import { runCli, silentTerminal } from './run-cli.ts';

const OVERRIDDEN =
  /^--(kubeconfig|context|(operator-)?namespace|data|(request-)?timeout|interval|load|output|format|sort|limit|lines|last)$/;
const UUID = '3e11fa47-71ca-11e1-9e33-c80aa942956';
/** Each option is given the first pair that it accepts. */
const SAMPLES = [
  ['db.one', 'db.two'],
  ['one', 'two'],
  ['3', '5'],
  ['3001', '3002'],
  ['3s', '5s'],
  ['2026-03-01T00:00:00Z', '2026-03-02T00:00:00Z'],
  [`${UUID}1:1`, `${UUID}2:2`],
  ['one=1', 'two=2'],
  ['one:1', 'two:2'],
  ['json', 'table'],
  ['json', 'env'],
  ['8.4', '9.7'],
  ['insert', 'delete'],
  ['1'.repeat(16), '2'.repeat(16)],
];

function commandAt(path: readonly number[]): Command {
  const program = createProgram({ env: {}, terminal: silentTerminal() });
  return path.reduce((command, index) => command.commands[index], program);
}

function* walk(command: Command, path: readonly number[] = []): Generator<[number[], Option]> {
  for (const option of command.options)
    if (!option.isBoolean() && !option.negate) yield [[...path], option];
  for (const [index, it] of command.commands.entries()) yield* walk(it, [...path, index]);
}

/** @returns the value as JSON, or the error. No action runs. */
function parse(path: readonly number[], option: Option, values: readonly string[]): string | Error {
  const command = commandAt(path);
  try {
    command.parseOptions(values.flatMap((it) => [option.long, it]));
    return JSON.stringify(command.getOptionValue(option.attributeName()));
  } catch (error) {
    return error;
  }
}

function accepts(option: Option, text: string): boolean {
  try {
    option.parseArg?.(text, undefined);
    return true;
  } catch {
    return false;
  }
}

test('no option of any command silently drops one of its values', () => {
  const options = [...walk(commandAt([]))];
  assert.ok(options.length > 200);
  const collecting = new Set<string>();
  for (const [path, option] of options) {
    const pair =
      option.argChoices ?? SAMPLES.find((it) => it.every((text) => accepts(option, text)));
    assert.ok(pair, `no sample for ${option.flags}`);
    const [one, two] = pair;
    if (two === undefined) continue;
    const both = parse(path, option, [one, two]);
    if (OVERRIDDEN.test(option.long)) assert.equal(typeof both, 'string', option.flags);
    else if (both instanceof Error) {
      assert.match(both.message, /takes one value/, option.flags);
      assert.equal(typeof parse(path, option, [one, one]), 'string', option.flags);
    } else {
      for (const it of [one, two]) assert.notEqual(both, parse(path, option, [it]), option.flags);
      collecting.add(`${commandAt(path).name()} ${option.long}`);
    }
  }
  for (const it of [
    'restore --table',
    'convert --file',
    'undo --gtid',
    'pair --service-annotation',
    'check --include-schemas',
  ])
    assert.ok(collecting.has(it), it);
});

test('a repeated option is a usage error in every spelling, before anything is done', async () => {
  for (const line of [
    'backup find demo --table app.a --table app.b',
    'restore demo --database=a --database b',
    'drill -f a.yaml --file b.yaml',
  ]) {
    const { code, err } = await runCli(line.split(' '), {}, { isPlugin: true });
    assert.equal(code, 2, line);
    assert.match(err, /^error: option '.*' takes one value, but was given several/);
  }
});
