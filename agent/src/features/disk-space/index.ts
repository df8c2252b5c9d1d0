/** Keeps the data volume from filling up, and reports its usage. */
import type { Feature } from '../../feature.ts';
import { binlogRetention } from './binlog-retention.ts';
import { evidenceRetention } from './evidence-retention.ts';
import { volumeUsage } from './volume-usage.ts';

export const diskSpace: Feature = { tasks: [binlogRetention, evidenceRetention, volumeUsage] };
