/** The texts of all prepared statements in a proxy. The sessions of a pool share theirs. */
export class TextPool {
  readonly #texts = new Map<string, { readonly text: string; users: number }>();
  /** Bytes that can still be recorded. */
  free: number;

  constructor(bytes = Number.POSITIVE_INFINITY) {
    this.free = bytes;
  }

  /** The shared copy, or null if there is no room. */
  take(text: string): string | null {
    const entry = this.#texts.get(text) ?? { text, users: 0 };
    if (entry.users === 0) {
      if (text.length > this.free) return null;
      this.free -= text.length;
      this.#texts.set(text, entry);
    }
    entry.users += 1;
    return entry.text;
  }

  release(text: string): void {
    const entry = this.#texts.get(text);
    if (entry === undefined || --entry.users > 0) return;
    this.#texts.delete(text);
    this.free += text.length;
  }
}
