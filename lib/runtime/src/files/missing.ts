import { readFile } from 'node:fs/promises';
import { codeOf } from '../errors.ts';

/** Whether a file call failed because there is no such file. */
export function isMissing(error: unknown): boolean {
  return codeOf(error) === 'ENOENT';
}

/** For `catch`. @throws any other error: a failing disk must never pass for an empty one */
export function nullIfMissing(error: unknown): null {
  if (isMissing(error)) return null;
  throw error;
}

/** A file's text; null when there is no such file. */
export function readText(file: string): Promise<string | null> {
  return readFile(file, 'utf8').catch(nullIfMissing);
}
