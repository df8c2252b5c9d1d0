import type { RuleCase } from './case.ts';

const window = (duration: string) => ({ maintenance: { schedule: '0 2 * * 6', duration } });
const readers = (minReplicas: number) => ({
  readers: { autoscale: { minReplicas, maxReplicas: 2, target: { cpu: 2 } } },
});
const primary = (member: string, zone: string, delay: string) => ({
  primary: { preferred: { members: [member], zones: [zone] }, switchBack: { delay } },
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
  {
    name: 'a maintenance window in words',
    good: { maintenance: { schedule: '0 2 * * 6', duration: '2h', timeZone: 'Europe/Berlin' } },
    bad: { maintenance: { schedule: 'at night', duration: 'two hours', timeZone: 'my time' } },
    refused: [
      { field: 'spec.maintenance.schedule', message: 'must have five fields' },
      { field: 'spec.maintenance.duration', message: 'must be a duration like 2h' },
      { field: 'spec.maintenance.timeZone', message: 'must be a time zone name' },
    ],
  },
  {
    name: 'a preferred primary in words',
    objectName: 'roles',
    good: primary('roles-0', 'eu-west-1a', '5m'),
    bad: primary('the first', 'the west', 'soon'),
    refused: [
      { field: 'spec.primary.preferred.members[0]', message: 'must be the name of a voter' },
      { field: 'spec.primary.preferred.zones[0]', message: 'must be the name of a zone' },
      { field: 'spec.primary.switchBack.delay', message: 'must be a duration like 30s' },
    ],
  },
];
