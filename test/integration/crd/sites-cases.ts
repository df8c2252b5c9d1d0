import type { RuleCase, Spec } from './case.ts';

const west = (changes: Spec = {}): Spec => ({
  sites: {
    self: 'west',
    peer: { name: 'east' },
    secretName: 'link',
    active: 'east',
    term: 4,
    ...changes,
  },
});
const at = (address: string): Spec => west({ peer: { name: 'east', address } });

/** Each row is a name, the field and message of the refusal, and the specs. */
const ROWS = [
  ['two sites of one name', '.peer.name', 'must differ', { bad: west({ self: 'east' }) }],
  [
    'an unknown active site',
    '.active',
    'must be spec.sites.self',
    { bad: west({ active: 'north' }) },
  ],
  [
    'a peer without a port',
    '.peer.address',
    'HOST:PORT',
    { good: at('[::1]:7443'), bad: at('east') },
  ],
  [
    'a peer with an impossible port',
    '.peer.address',
    'HOST:PORT',
    { good: at('a.b:65535'), bad: at('a.b:65536') },
  ],
  [
    'a promotion for a future term',
    '.force.term',
    'not be greater',
    { bad: west({ force: { term: 5 } }) },
  ],
  [
    'a discard for a future term',
    '.discard.term',
    'not be greater',
    { bad: west({ discard: { term: 5 } }) },
  ],
  [
    'a renamed site',
    '.self',
    'cannot be changed',
    { before: west(), bad: west({ self: 'north' }) },
  ],
  [
    'a reverted switch',
    '.term',
    'cannot be lowered',
    {
      before: west(),
      good: west({ active: 'west', term: 5 }),
      bad: west({ active: 'west', term: 3 }),
    },
  ],
  [
    'a switch without a new term',
    '.active',
    'higher',
    { before: west(), bad: west({ active: 'west' }) },
  ],
  ['a standby without spec.sites', '', 'cannot be removed', { before: west(), bad: {} }],
] as const;

export const SITES_CASES: readonly Omit<RuleCase, 'kind'>[] = ROWS.map(
  ([name, path, message, specs]) => ({
    name,
    good: west(),
    ...specs,
    refused: [{ field: `spec.sites${path}`, message }],
  }),
);
