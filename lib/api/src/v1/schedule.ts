import { Type } from 'typebox';

export const scheduleSchema = Type.String({
  maxLength: 256,
  pattern: '^ *(@(hourly|daily|weekly|monthly|yearly)|[-0-9A-Za-z*,/]+( +[-0-9A-Za-z*,/]+){4}) *$',
  description: 'A cron expression with five fields, or @hourly, @daily, @weekly or @monthly.',
  'x-radondb-message':
    'must have five fields (minute, hour, day of month, month, day of week), such as "0 2 * * *"',
});

export const timeZoneSchema = Type.String({
  maxLength: 64,
  pattern: '^[A-Za-z][-A-Za-z0-9_+/]*$',
  default: 'UTC',
  description: 'IANA time zone of the schedule.',
  'x-radondb-message': 'must be a time zone name such as Europe/Berlin',
});
