import type { ClonedData, CloneOptions, ReplicationSource } from '../../ports.ts';
import type { StartGuard } from '../process/start-guard.ts';
import { isolated } from '../process/temporary-server.ts';
import { fetchClone, removeUnfinished } from './clone.ts';
import type { CloneContext } from './finish-copy.ts';
import { seedFromBackup, seedFromSnapshot } from './seed.ts';

/**
 * Fills `layout.incoming` from a volume snapshot, a backup or the donor, and waits until the caller allows the
 * swap. It touches neither the member's data nor its mysqld, and leaves nothing behind if it fails.
 */
export async function stageClone(
  donor: ReplicationSource,
  options: CloneOptions,
  member: Omit<CloneContext, 'signal' | 'isForeign' | 'onProgress'>,
  guard: StartGuard,
): Promise<ClonedData> {
  const { signal, primary = donor, isForeign = false, onProgress = () => {} } = options;
  const copy = await guard.run(() =>
    isolated({ ...member, signal, isForeign, onProgress }, async (context) => {
      const seeded =
        (await seedFromSnapshot(primary, context)) ??
        (options.download && (await seedFromBackup(options.download, context)));
      if (seeded) return seeded;
      const source = (await options.findDonor?.()) ?? donor;
      member.log.info({ donor: `${source.host}:${source.port}` }, 'running CLONE INSTANCE');
      return await fetchClone(source, context);
    }),
  );
  try {
    await options.beforeSwap(copy);
    return copy;
  } catch (error) {
    await removeUnfinished(member.layout);
    throw error;
  }
}
