import { join } from 'node:path';
import { isRecord } from '@radondb/api';
import { codeOf } from '@radondb/runtime';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { takeFreePort } from '../ports/free-port.ts';
import { type StatusPage, serveStatusPage } from './server.ts';
import type { PageSource, ReadViews } from './source.ts';

const FIRST_PORT = 13_380;

/**
 * Serves the page on its previous port, so that an open browser tab reconnects. If that port is in
 * use, another one is picked without an error.
 */
export async function serveKeptPage(
  layout: DataFolderLayout,
  views: ReadViews,
  source?: PageSource,
): Promise<StatusPage> {
  const file = join(layout.root, 'page.json');
  const value = await readJson(file).catch(() => null);
  const kept = isRecord(value) && typeof value['port'] === 'number' ? value['port'] : null;
  if (kept !== null) {
    const page = await serveStatusPage(kept, views, source).catch(() => null);
    if (page !== null) return page;
  }
  const seen = new Set<number>();
  for (;;) {
    const port = await takeFreePort(FIRST_PORT, seen);
    try {
      const page = await serveStatusPage(port, views, source);
      await writeFileAtomic(file, `${JSON.stringify({ port })}\n`);
      return page;
    } catch (error) {
      // Retry if another process has taken the port since it was checked.
      if (codeOf(error) !== 'EADDRINUSE') throw error;
    }
  }
}
