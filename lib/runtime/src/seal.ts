/** Encrypts a short text that is stored where others can read it. */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export class Seal {
  readonly #key: Buffer;
  readonly #nonceKey: Buffer;

  /** The text can be opened only for the same purpose and owner. */
  constructor(sharedKey: string, purpose: string, owner: string) {
    const derive = (use: string): Buffer =>
      createHmac('sha256', sharedKey.trim()).update(`${use}\0${owner}`).digest();
    this.#key = derive(purpose);
    this.#nonceKey = derive(`${purpose} nonce`);
  }

  /** The same text gives the same result, so that a repeated request changes nothing. */
  seal(text: string): string {
    const nonce = createHmac('sha256', this.#nonceKey).update(text).digest();
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce.subarray(0, NONCE_BYTES));
    const body = Buffer.concat([cipher.update(text), cipher.final()]);
    const parts = [nonce.subarray(0, NONCE_BYTES), cipher.getAuthTag(), body];
    return Buffer.concat(parts).toString('base64');
  }

  /** Null if the text is damaged, or was sealed with another key. */
  open(text: string): string | null {
    const bytes = Buffer.from(text, 'base64');
    try {
      const nonce = bytes.subarray(0, NONCE_BYTES);
      const options = { authTagLength: TAG_BYTES };
      const decipher = createDecipheriv('aes-256-gcm', this.#key, nonce, options);
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
      const body = decipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES));
      return Buffer.concat([body, decipher.final()]).toString();
    } catch {
      return null;
    }
  }
}
