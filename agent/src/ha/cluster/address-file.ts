/**
 * Saves the members' addresses, for an agent that starts while DNS is unavailable. The file is only
 * a cache, so errors in reading or writing it are ignored.
 */
import { mkdir, readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { replaceFile } from '@radondb/runtime/files';
import { AddressBook, type Addresses } from './address-book.ts';

export async function openAddressBook(file: string): Promise<AddressBook> {
  const earlier = await read(file);
  let newest = earlier;
  let written = earlier;
  let isWriting = false;
  const write = async (): Promise<void> => {
    if (isWriting) return;
    isWriting = true;
    try {
      await mkdir(dirname(file), { recursive: true });
      while (written !== newest) {
        const next = newest;
        await replaceFile(file, JSON.stringify(next));
        written = next;
      }
    } catch {
      // The next change retries the write.
    } finally {
      isWriting = false;
    }
  };
  return new AddressBook({
    earlier,
    onChange: (known) => {
      newest = known;
      void write();
    },
  });
}

async function read(file: string): Promise<Addresses> {
  try {
    const content: unknown = JSON.parse(await readFile(file, 'utf8'));
    const entries = Object.entries(content ?? {});
    return Object.fromEntries(
      entries.filter(([, address]) => typeof address === 'string' && isIP(address) !== 0),
    );
  } catch {
    return {};
  }
}
