/** What a login has established: the account, and the capabilities that both sides use. */
import {
  CLIENT_PLUGIN_AUTH,
  CLIENT_PROTOCOL_41,
  CLIENT_SECURE_CONNECTION,
  CLIENT_SESSION_TRACK,
  CLIENT_SSL,
  END,
  MORE_DATA,
  OK,
  UNREADABLE_CAPABILITIES,
} from './flags.ts';
import {
  answerTo,
  type Challenge,
  type Greeting,
  type LoginRequest,
  readGreeting,
  readLogin,
  readSwitch,
} from './login.ts';
import { askForChanges } from './untold.ts';

const REQUIRED =
  CLIENT_PROTOCOL_41 | CLIENT_SECURE_CONNECTION | CLIENT_PLUGIN_AUTH | CLIENT_SESSION_TRACK;
const HEADER_BYTES = 4;

export class Handshake {
  #challenge: Challenge | null = null;
  /** The client's answer to the challenge. Null while it is awaited. */
  #proof: Buffer | null = null;
  greeting: Greeting | null = null;
  /** As the client sent it. */
  login: LoginRequest | null = null;
  capabilities = 0;
  /** The server has accepted the login. */
  isComplete = false;
  /** After COM_CHANGE_USER, the session belongs to another account than that of `login`. */
  isOtherUser = false;

  /** Null until the server has accepted the name. */
  get user(): string | null {
    return this.isComplete && !this.isOtherUser ? String(this.login?.user) : null;
  }

  /** Whether the client showed at its login that it knows this password. */
  proves(password: string): boolean {
    if (password === '' || this.#challenge === null) return false;
    return this.#proof?.equals(answerTo(this.#challenge.nonce, password)) === true;
  }

  changesUser(user: Buffer): void {
    this.isOtherUser = this.login?.user.equals(user) !== true;
  }

  /** @returns whether the packet accepts the login. @throws RangeError for an unknown packet */
  fromServer(payload: Buffer): boolean {
    if (this.greeting === null) {
      this.greeting = readGreeting(payload);
      this.#challenge = this.greeting;
      return false;
    }
    if (payload[0] === OK) return true;
    if (payload[0] !== END && payload[0] !== MORE_DATA) throw new RangeError('the login failed');
    if (payload[0] === END && !this.isComplete) {
      this.#challenge = readSwitch(payload);
      this.#proof = null;
    }
    return false;
  }

  /** Adds session tracking to the login. @throws RangeError if the session cannot be followed */
  fromClient(head: Buffer): void {
    const payload = head.subarray(HEADER_BYTES);
    if (this.login !== null) {
      this.#proof ??= Buffer.from(payload);
      return;
    }
    if ((payload.readUInt32LE() & (this.greeting?.capabilities ?? 0) & CLIENT_SSL) !== 0)
      throw new RangeError('the connection is encrypted');
    this.requested(readLogin(payload));
    askForChanges(head, HEADER_BYTES);
  }

  /** @throws RangeError if the session cannot be followed */
  requested(login: LoginRequest): void {
    const both = (this.greeting?.capabilities ?? 0) & (login.capabilities | CLIENT_SESSION_TRACK);
    if ((both & REQUIRED) !== REQUIRED || (both & UNREADABLE_CAPABILITIES) !== 0)
      throw new RangeError('the client uses an unsupported form of the protocol');
    this.capabilities = both >>> 0;
    this.login = login;
    this.#proof = login.answer;
  }
}
