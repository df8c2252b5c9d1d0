import type { Box, BoxOptions } from './box.ts';

/** Loads box.ts on demand, so that commands that need no server code start faster. */
export async function startBox(options: BoxOptions): Promise<Box> {
  const box = await import('./box.ts');
  return await box.startBox(options);
}
