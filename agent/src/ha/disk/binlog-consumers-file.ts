/** Each member stores the primary's list of binlog consumers, to purge by it and to take it over. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseBinlogConsumers } from '@radondb/api/agent-protocol';
import { replaceFile } from '@radondb/runtime/files';
import type { Consumers } from '../core/binlog-consumers.ts';

const pathIn = (directory: string): string => join(directory, 'agent', 'binlog-consumers.json');

/** A missing or damaged file is an empty list. Consumers are listed again when they connect. */
export async function readConsumers(directory: string): Promise<Consumers> {
  try {
    return parseBinlogConsumers(JSON.parse(await readFile(pathIn(directory), 'utf8')));
  } catch {
    return [];
  }
}

export async function writeConsumers(directory: string, consumers: Consumers): Promise<void> {
  if (consumers.length === 0) await rm(pathIn(directory), { force: true });
  else await replaceFile(pathIn(directory), JSON.stringify(consumers), 0o600);
}
