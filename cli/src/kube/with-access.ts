import type { Context } from '../context.ts';
import type { KubeAccess } from './connect.ts';
import { explainKubeError } from './explain-error.ts';
import type { KubeOptions } from './kube-options.ts';

/** Connects, works, and closes; what the API server refuses comes out in words that say what to do. */
export async function withAccess<T>(
  context: Context,
  options: KubeOptions,
  work: (access: KubeAccess) => Promise<T>,
): Promise<T> {
  // Its library takes longer to load than all else, and half of the commands never need it.
  const { connectKube } = await import('./connect.ts');
  using access = await connectKube(context, options);
  try {
    return await work(access);
  } catch (error) {
    throw explainKubeError(error);
  }
}
