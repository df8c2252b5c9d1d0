/** The site is the repository's Markdown files, read in place. See "The website" in CONTRIBUTING.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitepress';
import { brokenLinks } from './broken-links.ts';
import { githubMarkdown } from './markdown.ts';
import { pageOf, ROOT, routeOf } from './paths.ts';
import { sidebarOf } from './sidebar.ts';
import { SourceFiles } from './source-files.ts';

const INDEX = 'docs/README.md';
const base = `${process.env['DOCS_BASE'] ?? ''}/`.replace(/\/+$/, '/');
const sourceFiles = new SourceFiles(base, process.env['DOCS_SOURCE_URL'] || undefined);

/** Each page becomes a module that imports Vue, but it is not below this folder's node_modules. */
function vueFromHere(): Plugin {
  return {
    name: 'vue-from-here',
    enforce: 'pre',
    resolveId(id, _importer, options) {
      if (!/^vue(\/|$)/.test(id)) return null;
      if (options.ssr) return { id, external: true };
      return this.resolve(id, join(ROOT, 'scripts/website/package.json'));
    },
  };
}

export default defineConfig({
  title: 'RadonDB MySQL',
  description: 'A Kubernetes operator for highly available MySQL',
  // Without an icon, browsers request one from outside the base path.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  base,
  srcDir: ROOT,
  outDir: join(ROOT, '.build/website'),
  rewrites: pageOf,
  metaChunk: true,
  markdown: {
    anchor: { slugify: (heading: string): string => slug(heading) },
    // On GitHub, braces at the end of a line are text.
    attrs: { disable: true },
    config: (markdown) => githubMarkdown(markdown, sourceFiles),
  },
  // VitePress does not check anchors, so buildEnd checks the links too and reports both together.
  ignoreDeadLinks: true,
  buildEnd({ outDir }): void {
    sourceFiles.writeCopies(outDir);
    const broken = brokenLinks(outDir, base);
    if (broken.length > 0) throw new Error(`Broken links:\n${broken.join('\n')}`);
  },
  vite: {
    plugins: [vueFromHere()],
    // The search index is one large chunk, which is loaded at the first search.
    build: { chunkSizeWarningLimit: 3_000 },
  },
  themeConfig: {
    nav: [
      { text: 'Overview', link: '/' },
      { text: 'All pages', link: routeOf(INDEX) },
    ],
    sidebar: sidebarOf(INDEX, readFileSync(join(ROOT, INDEX), 'utf8')),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          searchOptions: {
            combineWith: 'AND',
            // The browser gets this function as text, so it can use nothing from this file.
            boostDocument: (url: string): number => {
              if (/\/docs\/(guides|getting-started)\//.test(url)) return 3;
              return /\/docs\/(?!design|development)/.test(url) ? 1.5 : 0.5;
            },
          },
        },
      },
    },
  },
});
