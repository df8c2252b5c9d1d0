import type { RuleCase } from './case.ts';

const window = (duration: string) => ({ maintenance: { schedule: '0 2 * * 6', duration } });
const readers = (minReplicas: number) => ({
  readers: { autoscale: { minReplicas, maxReplicas: 2, target: { cpu: 2 } } },
});

export const AUTOMATIC_CASES: readonly Omit<RuleCase, 'kind'>[] = [
  {
    name: 'a maintenance window of less than a minute',
    good: window('1m'),
    bad: window('59s'),
    refused: [{ field: 'spec.maintenance.duration', message: 'between 1m and 168h' }],
  },
  {
    name: 'more readers at least than at most',
    good: readers(2),
    bad: readers(3),
    refused: [{ field: 'spec.readers.autoscale.minReplicas', message: 'greater than maxReplicas' }],
  },
];
