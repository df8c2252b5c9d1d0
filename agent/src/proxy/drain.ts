/** The end of a member's proxies, whose clients may be on a primary elsewhere. */
import type { TcpProxy } from '@radondb/proxy';

const DRAIN_MS = 2_000;
/** Whoever is ended before Services know that the member ends may be led here again. */
const KNOWN_AFTER_MS = 1_500;

export async function drainAll(proxies: readonly TcpProxy[]): Promise<void> {
  if (proxies.length === 0) return;
  await new Promise((resolve) => setTimeout(resolve, KNOWN_AFTER_MS));
  await Promise.all(proxies.map(async (proxy) => await proxy.drain(DRAIN_MS)));
}
