/** Bundles the command line for bin/start.cjs, which describes the mechanism. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Plugin } from 'esbuild';
import { inputsOf, WORKSPACES } from './bundle.ts';
import { withManifests } from './cached.ts';

export { addEntry } from './cached.ts';

export interface CommandBundle {
  /** In ASCII, a function expression that takes `module` and `require`. */
  readonly code: Buffer;
  /** The source map, compressed with gzip. */
  readonly map: Buffer;
  /** The files that decide its content, relative to the root. */
  readonly inputs: readonly string[];
}

/** Every command loads these. Other packages are loaded from node_modules when they are needed. */
const BUNDLED = [
  'ajv',
  'commander',
  'croner',
  'iconv-lite',
  'prom-client',
  'tar-stream',
  'typebox',
  'yaml',
];

export async function bundleCommand(root: string): Promise<CommandBundle> {
  const { build, stop, transform } = await import('esbuild');
  const keepUrls: Plugin = {
    name: 'keep-urls',
    setup(builder) {
      builder.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const source = readFileSync(path, 'utf8');
        if (!source.includes('import.meta')) return undefined;
        const define = { 'import.meta.url': JSON.stringify(pathToFileURL(path)) };
        const options = {
          loader: 'ts',
          define,
          sourcefile: basename(path),
          sourcemap: 'inline',
        } as const;
        return { contents: (await transform(source, options)).code };
      });
    },
  };
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { outputFiles, metafile } = await build({
    entryPoints: ['cli/src/start.ts'],
    absWorkingDir: root,
    outfile: 'command.js',
    write: false,
    bundle: true,
    platform: 'node',
    // Unlike an import, require is lazy, and does not make node:http load its WebSocket client.
    format: 'cjs',
    supported: { 'dynamic-import': false },
    banner: { js: '(function (module, require) {"use strict";' },
    footer: { js: '})' },
    conditions: ['@radondb/source'],
    plugins: [keepUrls, ...(root.includes('/node_modules/') ? [WORKSPACES] : [])],
    // Only `up` loads runtime.ts.
    external: ['./runtime.ts', ...Object.keys(dependencies).filter((it) => !BUNDLED.includes(it))],
    // As in bundleProgram.
    ignoreAnnotations: true,
    minifyWhitespace: true,
    lineLimit: 500,
    sourcemap: 'external',
    sourcesContent: false,
    metafile: true,
    logOverride: { 'empty-import-meta': 'error' },
    logLevel: 'silent',
  }).finally(() => void stop());
  const [map, code] = outputFiles;
  if (map === undefined || code === undefined) throw new Error('esbuild produced no output');
  const configuration = ['bundle', 'cached', 'command'].map(
    (it) => `lib/binaries/src/bundle/${it}.ts`,
  );
  const sources = [...inputsOf(metafile), ...configuration, 'bin/start.cjs'];
  const manifests = withManifests(sources).filter((it) => existsSync(join(root, it)));
  // esbuild leaves other characters in regular expressions, which would double the size in memory.
  const ascii = code.text.replace(
    /[^\n -~]/g,
    (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const inputs = [...new Set([...sources, ...manifests])];
  return { code: Buffer.from(ascii), map: gzipSync(map.contents), inputs };
}
