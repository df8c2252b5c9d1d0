/** Which metadata locks conflict. */

const BLOCK_WRITES = ['SHARED_READ_ONLY', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE'];
const WRITES = ['SHARED_WRITE', 'SHARED_WRITE_LOW_PRIO'];
const UPGRADABLE = ['SHARED_UPGRADABLE', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE'];
/**
 * MySQL's metadata lock matrix: for each requested type, the held types that block it. EXCLUSIVE is
 * left out, because it conflicts with all.
 */
const CONFLICTS: Readonly<Record<string, readonly string[]>> = {
  INTENTION_EXCLUSIVE: ['SHARED'],
  SHARED: ['INTENTION_EXCLUSIVE'],
  SHARED_READ: ['SHARED_NO_READ_WRITE'],
  SHARED_WRITE: BLOCK_WRITES,
  SHARED_WRITE_LOW_PRIO: BLOCK_WRITES,
  SHARED_UPGRADABLE: UPGRADABLE,
  SHARED_READ_ONLY: [...WRITES, 'SHARED_NO_READ_WRITE'],
  SHARED_NO_WRITE: [...WRITES, ...UPGRADABLE],
  SHARED_NO_READ_WRITE: [...WRITES, ...UPGRADABLE, 'SHARED_READ', 'SHARED_READ_ONLY'],
};

/** Whether a held metadata lock blocks a request. */
export function isConflict(wanted: string, held: string): boolean {
  return (
    wanted === 'EXCLUSIVE' || held === 'EXCLUSIVE' || CONFLICTS[wanted]?.includes(held) === true
  );
}
