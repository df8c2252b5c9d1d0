/**
 * Whether mysqld's recovery finds each of these XA transactions again. It looks them up in a map whose order is no order once a lower format id comes with
 * a higher rest (9.7.4): then it takes some for unknown, and rolls back what the binlog has, and clients and replicas were told of (docs/design/mysql-facts.md).
 */
export class XidOrder {
  /** By format id: the least and the greatest of what is compared after it. */
  readonly #ranges = new Map<number, { readonly least: string; readonly greatest: string }>();

  /** @param xid as `xidOf` writes it */
  add(xid: string): void {
    const [format = '', global = '', branch = ''] = xid.split(':');
    // Lengths first, then the bytes.
    const rest = `${length(global)} ${length(branch)} ${global}${branch}`;
    const { least, greatest } = this.#ranges.get(Number(format)) ?? { least: rest, greatest: rest };
    this.#ranges.set(Number(format), {
      least: rest < least ? rest : least,
      greatest: rest > greatest ? rest : greatest,
    });
  }

  get isSound(): boolean {
    let before = '';
    for (const [, { least, greatest }] of [...this.#ranges].sort(([a], [b]) => a - b)) {
      if (least < before) return false;
      before = greatest > before ? greatest : before;
    }
    return true;
  }
}

/** Of hexadecimal digits, as a text that is ordered as numbers are: a part of an XID has 64 bytes at most. */
function length(digits: string): string {
  return String(digits.length).padStart(3, '0');
}
