import assert from 'node:assert/strict';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { AGENT_PROGRAMS, bundleProgram, writeBundles } from '../src/bundle/index.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

it('initializes every module that the bundle of the agent contains', async () => {
  const { code: bytes, packages } = await bundleProgram(ROOT, AGENT_PROGRAMS[0]);
  const code = String(bytes);
  // The project's own version, and the one that mysql2 and express share.
  assert.ok(packages.filter((it) => it.endsWith('/iconv-lite')).length <= 2, String(packages));
  const namesOf = (pattern) => new Set(code.matchAll(pattern).map(([, name]) => name));
  // esbuild wraps each module that a dynamic import reaches in a function.
  const wrapped = namesOf(/(init_\w+)=\s*__esm/g);
  assert.ok(wrapped.size > 0);
  assert.deepEqual([...wrapped.difference(namesOf(/(init_\w+)\(/g))], []);
});

describe('the cache of bundles', () => {
  function aCheckout(t) {
    const folder = mkdtempSync(join(tmpdir(), 'radondb-bundles-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const [root, cacheDir, target] = ['root', 'cache', 'target'].map((it) => join(folder, it));
    const save = (name, text) => {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    };
    save('main.ts', "import d from './d.json' with { type: 'json' }; import 'a'; console.log(d);");
    save('d.json', '"first"');
    save('node_modules/a/package.json', '{"exports": "./lib/old.js"}');
    for (const it of ['old', 'new']) save(`node_modules/a/lib/${it}.js`, `console.log("${it} a");`);
    const write = async (places = {}) => {
      // A file that changed in the millisecond in which the build began is not cached.
      await sleep(2);
      const programs = [{ source: 'main.ts', file: 'main.mjs' }];
      const built = await writeBundles(programs, { root, cacheDir, target, ...places });
      return { isBuilt: built.length > 0, code: readFileSync(join(target, 'main.mjs'), 'utf8') };
    };
    const cached = join(cacheDir, 'bundles/main.mjs');
    return { root, save, write, entries: () => readdirSync(cached).map((it) => join(cached, it)) };
  }

  it('serves another checkout with the same content', async (t) => {
    const { root, write } = aCheckout(t);
    const { code } = await write();
    cpSync(root, `${root}2`, { recursive: true });
    assert.deepEqual(await write({ root: `${root}2` }), { isBuilt: false, code });
  });

  it('notices a change that keeps the size and the time of a file', async (t) => {
    const { root, save, write } = aCheckout(t);
    await write();
    const { atime, mtime } = statSync(join(root, 'd.json'));
    save('d.json', '"other"');
    utimesSync(join(root, 'd.json'), atime, mtime);
    assert.match((await write()).code, /"other"/);
  });

  it('notices that a package exports another file', async (t) => {
    const { save, write } = aCheckout(t);
    await write();
    save('node_modules/a/package.json', '{"exports": "./lib/new.js"}');
    assert.match((await write()).code, /new a/);
  });

  it('notices that npm has changed the installed packages', async (t) => {
    const { save, write } = aCheckout(t);
    await write();
    save('node_modules/.package-lock.json', '{}');
    assert.equal((await write()).isBuilt, true);
  });

  it('replaces a damaged entry', async (t) => {
    const { write, entries } = aCheckout(t);
    const { code } = await write();
    appendFileSync(entries()[0], '\0');
    assert.deepEqual(await write(), { isBuilt: true, code });
    assert.deepEqual(await write(), { isBuilt: false, code });
  });

  it('keeps four entries of a program', async (t) => {
    const { save, write, entries } = aCheckout(t);
    for (let version = 0; version < 6; version += 1) {
      save('d.json', String(version));
      await write();
    }
    assert.equal(entries().length, 4);
    assert.equal((await write()).isBuilt, false);
  });

  it('works without a cache that can be written', async (t) => {
    const { root, write } = aCheckout(t);
    assert.match((await write({ cacheDir: join(root, 'main.ts') })).code, /"first"/);
  });
});
