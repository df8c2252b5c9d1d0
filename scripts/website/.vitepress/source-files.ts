/** The manifests, source files and folders that pages link to. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './paths.ts';

export class SourceFiles {
  readonly #base: string;
  readonly #repositoryUrl: string | undefined;
  readonly #linked = new Set<string>();

  /** @param repositoryUrl where the files can be browsed. Without it, the site gets copies. */
  constructor(base: string, repositoryUrl: string | undefined) {
    this.#base = base;
    this.#repositoryUrl = repositoryUrl?.replace(/\/$/, '');
  }

  urlOf(path: string, anchor = ''): string {
    if (this.#repositoryUrl !== undefined) return `${this.#repositoryUrl}/${path}${anchor}`;
    this.#linked.add(path);
    return this.#base + copyOf(path);
  }

  writeCopies(outDir: string): void {
    // A listing adds the entries of its folder to the set, and this loop reaches them too.
    for (const path of this.#linked) {
      const source = join(ROOT, path);
      const body = statSync(source).isDirectory()
        ? this.#listing(path)
        : escapeHtml(readFileSync(source, 'utf8'));
      const copy = join(outDir, copyOf(path));
      mkdirSync(dirname(copy), { recursive: true });
      writeFileSync(copy, htmlPage(path, body));
    }
  }

  #listing(folder: string): string {
    return readdirSync(join(ROOT, folder))
      .filter((name) => name !== 'node_modules' && name !== 'dist')
      .map((name) => `<a href="${this.urlOf(join(folder, name))}">${escapeHtml(name)}</a>`)
      .join('\n');
  }
}

/** Browsers download YAML and TypeScript instead of showing them, and servers hide `.github`. */
function copyOf(path: string): string {
  return `source/${path.replace(/(^|\/)\./g, '$1_')}.html`;
}

function htmlPage(title: string, body: string): string {
  return `<!doctype html>
<meta charset="utf-8">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>${escapeHtml(title)}</title>
<pre>${body}</pre>
`;
}

function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
