import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { routeOf } from './paths.ts';

/** Each section of the index page becomes a group, and each of its links an entry. */
export function sidebarOf(file: string, markdown: string): DefaultTheme.SidebarItem[] {
  const [, ...sections] = markdown.split(/^## /m);
  return sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: true,
    items: [...section.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, text = '', path = '']) => ({
      text,
      link: routeOf(posix.join(posix.dirname(file), path)),
    })),
  }));
}
