/**
 * Checks whether mysqld's crash recovery can find all of these XA transactions. MySQL 9.7.4 keeps
 * them in a map whose comparison is inconsistent if an XID with a lower format ID has a greater
 * remainder (gtrid and bqual). Recovery then misses some XIDs, and rolls back transactions that
 * clients and replicas have already seen (docs/design/mysql-facts.md).
 */
export class XidOrder {
  /** The least and the greatest remainder for each format ID. */
  readonly #ranges = new Map<number, { readonly least: string; readonly greatest: string }>();

  /** @param xid as `xidOf` writes it */
  add(xid: string): void {
    const [format = '', global = '', branch = ''] = xid.split(':');
    // MySQL compares the lengths first, and then the bytes.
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

/**
 * Pads the length so that it sorts as text. A part of an XID has at most 128 hexadecimal digits.
 */
function length(digits: string): string {
  return String(digits.length).padStart(3, '0');
}
