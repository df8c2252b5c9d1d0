import { readText } from '@radondb/runtime/files';
import { DataRefusedError } from '../errors.ts';

/** The value of a JSON file, unchecked; null when there is no such file. @throws DataRefusedError when it is not JSON. */
export async function readJson(path: string): Promise<unknown> {
  const text = await readText(path);
  if (text === null) return null;
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new DataRefusedError(`${path} is damaged: it is not JSON`, { cause });
  }
}
