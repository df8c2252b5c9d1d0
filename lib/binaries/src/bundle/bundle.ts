/** The bundler configuration for images and local clusters. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Metafile, Plugin } from 'esbuild';
import { AGENT_PROGRAMS, type Program } from './programs.ts';

export interface Bundle {
  readonly program: Program;
  readonly code: Buffer;
  /**
   * Folders of the packages in it, as package-lock.json names them: `node_modules/pino`. Sorted.
   */
  readonly packages: readonly string[];
  /** The files that were read, relative to the root. */
  readonly inputs: readonly string[];
}

/** In an installed package, only Node's resolver can find the workspaces (bin/installed.cjs). */
export const WORKSPACES: Plugin = {
  name: 'workspaces',
  setup(builder) {
    builder.onResolve({ filter: /^@radondb\// }, ({ path }) => ({
      path: fileURLToPath(import.meta.resolve(path)),
    }));
  },
};

const SDK_FILES: Plugin = {
  name: 'sdk-files',
  setup(builder) {
    builder.onResolve({ filter: /azure|google/ }, ({ path }) => {
      const sdk = AGENT_PROGRAMS.find(({ provides }) => provides?.includes(path));
      return sdk && { path: `./${sdk.file}`, external: true };
    });
  },
};

/** npm installs iconv-lite 0.7 once for each of mysql2, body-parser and raw-body. It has 500 kB. */
const ONE_ICONV: Plugin = {
  name: 'one-iconv',
  setup(builder) {
    builder.onResolve({ filter: /^iconv-lite$/ }, ({ path, kind, importer }) => {
      if (kind !== 'require-call') return undefined;
      return { path: createRequire(createRequire(importer).resolve('mysql2')).resolve(path) };
    });
  },
};

/** Bundles a program with all that it imports into one JavaScript file. */
export async function bundleProgram(root: string, program: Program): Promise<Bundle> {
  const { build } = await import('esbuild');
  const { outputFiles, metafile } = await build({
    entryPoints: [program.source],
    // Paths in the bundle are relative to the root, so the build is reproducible.
    absWorkingDir: root,
    outfile: join(root, program.file),
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    conditions: ['@radondb/source'],
    plugins: [
      ONE_ICONV,
      ...(root.includes('/node_modules/') ? [WORKSPACES] : []),
      ...(program.provides === undefined ? [SDK_FILES] : []),
    ],
    // The Azure SDK loads it only for a format of listings that is never requested.
    external: ['apache-arrow'],
    // With "sideEffects": false, esbuild drops an index file of re-exports, and with it the
    // initialization of modules that a dynamic import reaches too. Their constants stay undefined.
    ignoreAnnotations: true,
    metafile: true,
    minifyWhitespace: true,
    minifySyntax: true,
    // Node prints the source line of an uncaught error.
    lineLimit: 500,
    // License notices must accompany the code. The images have the full texts in usr/share/doc.
    legalComments: 'eof',
    // CommonJS packages load Node's built-in modules with require.
    banner: {
      js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);",
    },
    logLevel: 'silent',
  });
  const [output] = outputFiles;
  if (output === undefined) throw new Error(`esbuild produced no output for ${program.source}`);
  const inputs = inputsOf(metafile);
  const folders = inputs.flatMap((path) => packageFolder(path) ?? []);
  return {
    program,
    code: Buffer.from(output.contents),
    packages: [...new Set(folders)].toSorted(),
    inputs,
  };
}

/** esbuild appends import attributes to the paths. */
export function inputsOf(metafile: Metafile): readonly string[] {
  return Object.keys(metafile.inputs).map((it) => it.replace(/ with \{.*\}$/, ''));
}

/** `node_modules/a/node_modules/@b/c/index.js` → `node_modules/a/node_modules/@b/c` */
function packageFolder(path: string): string | null {
  return /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? null;
}
