/** The simulated cluster configurations, with one to five voters. */
import { changingRoles } from '../model/roles.ts';
import type { ProtocolOptions } from './run.ts';

export type ProtocolWorldOptions = Omit<ProtocolOptions, 'seed' | 'traced'>;

const CHANGES = { 'other voters': 3 };

export const WORLDS = {
  one: { voters: 1 },
  two: { voters: 2 },
  three: { voters: 3 },
  four: { voters: 4 },
  five: { voters: 5 },
  'one that grows': { voters: 1, spares: 4, faults: CHANGES },
  'three that change': { voters: 3, spares: 2, faults: CHANGES },
  'five that change': { voters: 5, spares: 1, faults: CHANGES },
  'three whose data vanish': { voters: 3, faults: { 'data destroyed': 1.5 } },
  'three with roles': { voters: 3, rules: { election: changingRoles } },
  'three that are upgraded': { voters: 3, upgrades: true },
  'three that are rebuilt': { voters: 3, rules: { rebuilds: 20 } },
  'three that flush': { voters: 3, faults: { 'FLUSH on a replica': 30 } },
  'three that are strict': {
    voters: 3,
    rules: { isStrict: true },
    faults: { 'power loss': 10, 'power loss of two': 5, 'power loss of all': 3 },
  },
  'one that stalls': { voters: 1, gray: true },
  'three with gray faults': { voters: 3, gray: true, rules: { isStrict: true } },
  'five with gray faults': { voters: 5, gray: true },
  'three with a backlog': { voters: 3, backlog: true },
  'five with a backlog': { voters: 5, backlog: true },
} satisfies Readonly<Record<string, ProtocolWorldOptions>>;

export type WorldName = keyof typeof WORLDS;

export const WORLD_NAMES = Object.keys(WORLDS) as readonly WorldName[];

/** Assigns worlds to seeds in rotation. */
export function worldOf(seed: number): WorldName {
  return WORLD_NAMES[seed % WORLD_NAMES.length] as WorldName;
}
