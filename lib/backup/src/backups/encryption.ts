/** Encryption with the user's key, in the age format. The library loads only when it is needed. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, messageOf } from '@radondb/runtime';
import { decodeText } from '@radondb/runtime/text';
import type { Decrypter, Encrypter } from 'age-encryption';
import { BackupError } from '../errors.ts';
import type { Chunks } from '../store/store.ts';

/** The first bytes of every age file. */
export const AGE_MAGIC = Buffer.from('age-encryption.org/');

/** @throws BackupError KeyInvalid */
export async function encrypterFor(recipients: readonly string[]): Promise<Encrypter> {
  const encrypter = new (await import('age-encryption')).Encrypter();
  for (const [index, recipient] of recipients.entries()) {
    try {
      encrypter.addRecipient(recipient);
    } catch {
      // The value is not quoted, because it may be a private key in the wrong field.
      const problem = `Encryption recipient ${index + 1} is not a valid age public key (age1...)`;
      throw new BackupError('KeyInvalid', problem);
    }
  }
  return encrypter;
}

export async function recipientOf(identity: string): Promise<string> {
  return await (await import('age-encryption')).identityToRecipient(identity);
}

export async function* encrypt(content: Chunks, recipients: readonly string[]): Chunks {
  const encrypter = await encrypterFor(recipients);
  yield* await encrypter.encrypt(ReadableStream.from(content));
}

/** @throws BackupError KeyInvalid if no identity fits. Other errors mean damage. */
export async function* decrypt(
  stored: Chunks,
  identities: readonly string[],
  name: string,
): Chunks {
  if (identities.length === 0) {
    throw new BackupError('KeyInvalid', `${name} is encrypted, and no private key was given`);
  }
  const decrypter = await decrypterFor(identities);
  yield* await decrypter.decrypt(ReadableStream.from(stored)).catch((error: unknown) => {
    if (!messageOf(error).startsWith('no identity matched')) throw error;
    throw new BackupError('KeyInvalid', `${name} is not encrypted for the given private key`);
  });
}

/**
 * The private keys in the files of a mounted Secret, as `age-keygen` writes them. There may be
 * several, so that objects from before a key rotation stay readable.
 * @throws BackupError KeyInvalid if the Secret is mounted and contains no valid key
 */
export async function readIdentities(keyDir: string | undefined): Promise<readonly string[]> {
  if (keyDir === undefined) return [];
  const texts: string[] = [];
  try {
    for (const name of await readdir(keyDir)) {
      // Kubernetes keeps its own folders in the mount.
      if (name.startsWith('..')) continue;
      texts.push(decodeText(await readFile(join(keyDir, name))));
    }
  } catch (cause) {
    const problem = `Cannot read the private key in ${keyDir}: ${codeOf(cause)}`;
    throw new BackupError('KeyInvalid', problem, { cause });
  }
  // An optional Secret that does not exist is mounted as an empty folder.
  return texts.length === 0 ? [] : await parseIdentities(texts.join('\n'));
}

/** The private keys in the text of an identity file. @throws BackupError KeyInvalid */
export async function parseIdentities(text: string): Promise<readonly string[]> {
  const identities = text.toUpperCase().match(/AGE-SECRET-KEY-[A-Z0-9-]+/g) ?? [];
  if (identities.length === 0) {
    const problem = 'The key Secret contains no age private key (AGE-SECRET-KEY-1...)';
    throw new BackupError('KeyInvalid', problem);
  }
  await decrypterFor(identities);
  return identities;
}

async function decrypterFor(identities: readonly string[]): Promise<Decrypter> {
  const decrypter = new (await import('age-encryption')).Decrypter();
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    // The library's message quotes the key.
    throw new BackupError('KeyInvalid', 'An age private key is incomplete or mistyped');
  }
  return decrypter;
}
