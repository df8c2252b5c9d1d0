import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Stands for the site's own host. */
const ORIGIN = 'https://site.invalid';

/** The links in the built site whose file or anchor is missing, as `page: link`. */
export function brokenLinks(outDir: string, base: string): string[] {
  const files = readdirSync(outDir, { recursive: true, encoding: 'utf8' });
  const pages = new Map(
    files
      .filter((file) => file.endsWith('.html'))
      .map((file) => [base + file, readFileSync(join(outDir, file), 'utf8')]),
  );
  const resolves = ({ origin, pathname, hash }: URL): boolean => {
    if (origin !== ORIGIN) return true;
    const html = pages.get(decodeURI(pathname).replace(/\/$/, '/index.html'));
    if (html === undefined) return false;
    return hash === '' || html.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
  };
  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<a\b[^>]* href="([^"]*)"/g)]
      .map(([, href = '']) => href)
      .filter((href) => !resolves(new URL(href, ORIGIN + page)))
      .map((href) => `${page}: ${href}`),
  );
}
