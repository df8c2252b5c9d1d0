/** Makes Markdown that was written for GitHub mean the same on the site. */
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';
import { ROOT, routeOf } from './paths.ts';
import type { SourceFiles } from './source-files.ts';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

export function githubMarkdown(markdown: MarkdownRenderer, sourceFiles: SourceFiles): void {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    const { realPath, path } = env as MarkdownEnv;
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === 'link_open') redirect(token, realPath ?? path, sourceFiles);
    }
  });

  const { rules } = markdown.renderer;
  const { fence, text, code_inline } = rules;
  if (!fence || !text || !code_inline) throw new Error('markdown-it lacks its default rules.');
  rules.text = (...args) => escapeBraces(text(...args));
  rules.code_inline = (...args) => escapeBraces(code_inline(...args));
  rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info.trim() !== 'mermaid') return fence(tokens, index, ...rest);
    return `<MermaidDiagram source="${encodeURIComponent(token.content)}" />\n`;
  };
}

/** Vue would evaluate `{{ }}`, which Helm and Prometheus use too. */
function escapeBraces(html: string): string {
  return html.replaceAll('{{', '&#123;&#123;');
}

function redirect(link: Token, page: string, sourceFiles: SourceFiles): void {
  const [, path, anchor = ''] = /^(?![a-z]+:)([^#]+)(#.*)?$/.exec(link.attrGet('href') ?? '') ?? [];
  if (path === undefined) return;
  const target = relative(ROOT, join(dirname(page), decodeURI(path)));
  const readme = join(target, 'README.md');
  if (existsSync(join(ROOT, readme))) link.attrSet('href', routeOf(readme) + anchor);
  else if (target.endsWith('.md') || !existsSync(join(ROOT, target))) {
    // A link to a missing file stays within the site, where brokenLinks finds it.
    link.attrSet('href', routeOf(target) + anchor);
  } else {
    link.attrSet('href', sourceFiles.urlOf(target, anchor));
    // VitePress neither rewrites nor routes a link that has a target.
    link.attrSet('target', '_self');
  }
}
