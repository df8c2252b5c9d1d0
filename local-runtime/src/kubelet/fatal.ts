import { isRecord } from '@radondb/api';
import { readJson } from '../files/read-json.ts';

/** The exit code (from sysexits.h) for an error that restarting the agent cannot fix. */
export const EX_CONFIG = 78;

/** The fatal error that an agent wrote before it exited, or null if there is none. */
export async function readFatal(path: string): Promise<string | null> {
  const value = await readJson(path).catch(() => null);
  if (value === null) return null;
  const message = isRecord(value) ? value['message'] : undefined;
  return typeof message === 'string' ? message : JSON.stringify(value);
}
