/** `spec.primary` in the model and the simulation. */
import type { ElectionSettings } from '@radondb/api/agent-protocol';
import { choosePrimary } from '../../../src/ha/core/choose.ts';

const SETTINGS: readonly (ElectionSettings | undefined)[] = [
  { preferred: ['A'], nonPromotable: ['B'], differing: ['B'] },
  { preferred: [], nonPromotable: ['A', 'C'], differing: ['A'] },
  { preferred: ['C', 'B'], nonPromotable: [] },
  { preferred: [], nonPromotable: ['A', 'B', 'C', 'D', 'E'] },
  { preferred: ['B'], nonPromotable: ['C', 'D'], differing: ['C', 'D'] },
  // An older agent.
  undefined,
];

/** The settings change with every epoch, and no two leaders agree on them. */
export function changingRoles(epoch: number, leader: string): ElectionSettings | undefined {
  return SETTINGS[(epoch + leader.charCodeAt(0)) % SETTINGS.length];
}

/** The mutation: B is non-promotable, and another is elected even when only B has every write. */
export const neverElectingB: typeof choosePrimary = (state, promises, preferences) => {
  const election = { preferred: [], nonPromotable: ['B'] };
  const sound = choosePrimary(state, promises, {
    prefer: null,
    only: null,
    ...preferences,
    election,
  });
  const other = promises.find((it) => it.member !== 'B' && it.candidate && it.uuid !== '');
  if (sound.kind !== 'elect' || sound.member !== 'B' || other === undefined) return sound;
  return { ...sound, member: other.member, uuid: other.uuid, base: other.content };
};
