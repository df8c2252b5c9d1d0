/** The errors of a server, and those that a proxy or the binlog endpoint sends in its place. */

export const ERRORS = Object.freeze({
  tooManyConnections: { errno: 1040, state: '08004' },
  badHandshake: { errno: 1043, state: '08S01' },
  accessDenied: { errno: 1045, state: '28000' },
  unknownCommand: { errno: 1047, state: '08S01' },
  /** Drivers and replicas connect again after this one. */
  tryAgain: { errno: 1053, state: '08S01' },
  unknownVariable: { errno: 1193, state: 'HY000' },
  unsupportedAuthentication: { errno: 1251, state: '08004' },
  /** A replica stops after this one. */
  cannotReadBinlog: { errno: 1236, state: 'HY000' },
});

/** Besides our own, those of mysqld for a killed statement, offline_mode and a killed session. */
export const TEMPORARY_ERRORS: readonly number[] = [ERRORS.tryAgain.errno, 1317, 3032, 3169];

/** The longest message that clients of every version show, in bytes. */
const MESSAGE_BYTES = 511;

export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly errno: number;
  readonly state: string;

  constructor({ errno, state }: Pick<Refusal, 'errno' | 'state'>, message: string) {
    super(message);
    this.errno = errno;
    this.state = state;
  }

  /** The error in an ERR packet of mysqld. */
  static from(payload: Buffer): Refusal {
    const hasState = payload[3] === 0x23;
    const state = hasState ? payload.toString('latin1', 4, 9) : 'HY000';
    const errno = payload.length < 3 ? 0 : payload.readUInt16LE(1);
    return new Refusal({ errno, state }, payload.toString('utf8', hasState ? 9 : 3));
  }

  get payload(): Buffer {
    const head = Buffer.from([0xff, this.errno & 0xff, this.errno >> 8]);
    const text = Buffer.from(this.message).subarray(0, MESSAGE_BYTES);
    return Buffer.concat([head, Buffer.from(`#${this.state}`), text]);
  }
}
