/** Accounts with random names, passwords and grants. */
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import type { EnsureAccountRequest } from '@radondb/api';
import * as fc from 'fast-check';
import type { RowDataPacket } from 'mysql2/promise';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import mysql from '../../support/mysql/mysql2.ts';
import type { SandboxMember } from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';

const seed = testSeed();

describe('any account on a real server', { skip }, () => {
  const { servers, apply, settle, query, usersNamed } = accountsOnServers();
  let primary: SandboxMember;
  before(() => {
    ({ primary } = servers());
  });

  it('any text is either refused by name or means itself: as user, host, schema, table, password', async () => {
    const nasty = fc.oneof(
      fc.string({ unit: 'binary', maxLength: 40 }),
      fc.string({ unit: 'grapheme', maxLength: 20 }),
      fc.constantFrom(
        "'; DROP SCHEMA a_b; -- ",
        "a'@'%' IDENTIFIED BY 'x",
        '`',
        '``',
        '\\',
        "\\'",
        "'\\",
        '%',
        '_',
        'a\0b',
        'a.b',
        '/* */',
        '# x',
        '\ud800',
        '😀',
        ' a',
        'a ',
        'ß',
        '\u00a0',
        '$(id)',
        "''",
        '""',
      ),
    );
    const before_ = await query('SELECT COUNT(*) AS n FROM a_b.t');
    await fc.assert(
      fc.property(nasty, nasty, nasty, nasty, async (user, schema, password, host) => {
        const request = anAccount({
          user,
          password,
          hosts: ['%', host],
          grants: [aGrant('*', ['SHOW DATABASES']), { ...aGrant('', ['SELECT']), schema }],
        });
        const answer = await apply(request);
        const isRefused = answer.problems.some(({ code }) => code === 'REFUSED');
        if (isRefused) {
          assert.deepEqual(answer.changes, []);
          for (const { message } of answer.problems)
            assert.ok(password.length < 9 || !message.includes(password), message);
          const hostless = {
            ...request,
            hosts: ['%'],
            grants: request.grants.slice(0, 1),
          };
          await roundTrip(hostless);
          await roundTrip({ ...hostless, user: 'writer' });
          return;
        }
        await roundTrip(request);
      }),
      { seed, numRuns: 40, endOnFailure: true },
    );
    assert.deepEqual(await query('SELECT COUNT(*) AS n FROM a_b.t'), before_);
  });

  async function roundTrip(request: EnsureAccountRequest): Promise<void> {
    const answer = await apply(request);
    if (answer.problems.length > 0) {
      assert.ok(
        answer.problems.every(({ code }) => code === 'REFUSED'),
        JSON.stringify([request, answer]),
      );
      return;
    }
    assert.equal(answer.done, true, JSON.stringify([request, answer]));
    assert.ok(
      answer.changes.every((it) => !it.includes(`BY ${mysql.escape(request.password)}`)),
      'masked',
    );
    const names = await usersNamed(request.user);
    assert.ok(names.includes('%'), JSON.stringify([request.user, names]));
    const client = await primary.client(request.user, request.password);
    const [rows] = await client.query<RowDataPacket[]>('SELECT CURRENT_USER() AS me');
    assert.equal(String(rows[0]?.['me']).split('@')[0]?.length, request.user.split('@')[0]?.length);
    client.destroy();
    const again = await apply(request);
    assert.deepEqual(again.changes, []);
  }

  it('any grants follow any others, and then there is nothing left to do', async () => {
    const privileges = (of: readonly string[]) =>
      fc.uniqueArray(fc.constantFrom(...of), { minLength: 1, maxLength: 4 });
    const many = ['SELECT', 'INSERT', 'UPDATE', 'REFERENCES', 'CREATE', 'EVENT', 'EXECUTE', 'ALL'];
    const ofTable = ['SELECT', 'INSERT', 'UPDATE', 'SHOW VIEW', 'TRIGGER', 'ALL'];
    const grant = fc.oneof(
      fc
        .tuple(privileges([...many, 'PROCESS', 'FLUSH_TABLES', 'SHOW_ROUTINE']), fc.boolean())
        .map(([words, option]) => aGrant('*', words, [], option)),
      fc
        .tuple(fc.constantFrom('a_b', 'axb', 'absent'), privileges(many), fc.boolean())
        .map(([schema, words, option]) => aGrant(schema, words, [], option)),
      fc
        .tuple(privileges(ofTable), fc.boolean())
        .map(([words, option]) => aGrant('a_b.t', words, [], option)),
      fc
        .tuple(
          privileges(['SELECT', 'INSERT', 'UPDATE']),
          fc.subarray(['id', 'SECRET'], { minLength: 1 }),
        )
        .map(([words, columns]) => aGrant('a_b.t', words, columns)),
      fc.constant(aGrant('sys', ['SELECT', 'EXECUTE'])),
      fc.constant(aGrant('performance_schema', ['SELECT'])),
    );
    const grants = fc
      .array(grant, { maxLength: 4 })
      .filter((list) => new Set(list.map((it) => `${it.schema}.${it.table}`)).size === list.length);
    await fc.assert(
      fc.property(grants, async (list) => {
        await settle(anAccount({ grants: list }));
      }),
      { seed, numRuns: 40, endOnFailure: true },
    );
  });
});
