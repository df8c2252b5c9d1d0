import type { LocalRuntime, RuntimeOptions } from './runtime.ts';

/** Loads runtime.ts on demand, so that commands that need no server code start faster. */
export async function startRuntime(options: RuntimeOptions): Promise<LocalRuntime> {
  const runtime = await import('./runtime.ts');
  return await runtime.startRuntime(options);
}
