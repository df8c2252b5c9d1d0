/** Encrypts a generated password, so that it can replicate to the other site with its account. */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export class PasswordSeal {
  readonly #key: Buffer;
  readonly #nonceKey: Buffer;

  /**
   * @param sharedKey of the link Secret
   * @param owner `NAMESPACE/NAME` of the MysqlUser. No other object can open the password.
   */
  constructor(sharedKey: string, owner: string) {
    const derive = (purpose: string): Buffer =>
      createHmac('sha256', sharedKey.trim()).update(`${purpose}\0${owner}`).digest();
    this.#key = derive('account password');
    this.#nonceKey = derive('account password nonce');
  }

  /** The same password gives the same text, so that a repeated request changes nothing. */
  seal(password: string): string {
    const nonce = createHmac('sha256', this.#nonceKey).update(password).digest();
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce.subarray(0, NONCE_BYTES));
    const body = Buffer.concat([cipher.update(password), cipher.final()]);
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
