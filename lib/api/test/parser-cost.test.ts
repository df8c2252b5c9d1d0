import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ajv } from 'ajv';
import { Type } from 'typebox';
import { compileParsers, makeParser } from '../src/schema/checker.ts';

test('a parser compiles its schema only to describe an invalid value', (t) => {
  const compile = t.mock.method(Ajv.prototype, 'compile');
  const schema = Type.Object({ port: Type.Integer({ minimum: 1 }) });
  const parse = makeParser(schema, ([problem]) => new Error(JSON.stringify(problem)));
  assert.deepEqual(parse({ port: 1 }), { port: 1 });
  assert.equal(compile.mock.callCount(), 0, 'compiling stalls the event loop of an agent');
  assert.throws(() => parse({ port: 0 }), /port/);
  assert.equal(compile.mock.callCount(), 1);
});

test('a process that parses many values can have the schemas compiled', (t) => {
  const compile = t.mock.method(Ajv.prototype, 'compile');
  const schema = Type.Object({ port: Type.Integer({ minimum: 1 }) });
  const parse = makeParser(schema, ([problem]) => new Error(JSON.stringify(problem)));
  compileParsers(true);
  t.after(() => compileParsers(false));
  assert.deepEqual(parse({ port: 1 }), { port: 1 });
  assert.equal(compile.mock.callCount(), 1);
  assert.throws(() => parse({ port: 0 }), /port/);
  assert.equal(compile.mock.callCount(), 1);
});
