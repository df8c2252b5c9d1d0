/** Keeps the data volume from filling up, and reports its usage. */
import { Turn } from '@radondb/runtime';
import type { Feature } from '../../feature.ts';
import { binlogRetention } from './binlog-retention.ts';
import { evidenceRetention } from './evidence-retention.ts';
import { largestFiles } from './largest-files.ts';
import { volumeUsage } from './volume-usage.ts';

export const diskSpace: Feature = {
  tasks: [binlogRetention, evidenceRetention, volumeUsage],
  create({ context: { config } }) {
    const reading = new Turn();
    return {
      handlers: {
        space: (_request, { signal }) =>
          reading.take(async () => ({ rows: await largestFiles(config.directory, signal) })),
      },
    };
  },
};
