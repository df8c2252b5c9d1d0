import { DataRefusedError } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';

/**
 * Parses a JSON file without validating its content. Returns null if the file does not exist.
 * @throws DataRefusedError if it is not JSON
 */
export async function readJson(path: string): Promise<unknown> {
  const text = await readText(path);
  if (text === null) return null;
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new DataRefusedError(`${path} is damaged: it is not JSON`, { cause });
  }
}
