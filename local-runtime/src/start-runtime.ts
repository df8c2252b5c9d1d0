import type { Box, BoxOptions } from './runtime.ts';

/** Loads box.ts on demand, so that commands that need no server code start faster. */
export async function startBox(options: BoxOptions): Promise<Box> {
  const box = await import('./runtime.ts');
  return await box.startBox(options);
}
