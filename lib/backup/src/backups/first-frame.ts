/** Finds the end of a zstd frame (RFC 8878), because Node's decompressor continues with the next. */
const FRAME_HEAD_BYTES = 5;
const BLOCK_HEAD_BYTES = 3;
const RLE_BLOCK = 1;

export class FirstFrame {
  #part: 'frame' | 'block' | 'end' = 'frame';
  #head: number[] = [];
  #skip = 0;
  #checksumBytes = 0;

  /** How many of the next bytes belong to the frame. It does not check that they are valid. */
  take(chunk: Uint8Array): number {
    let at = 0;
    for (;;) {
      const skipped = Math.min(this.#skip, chunk.length - at);
      at += skipped;
      this.#skip -= skipped;
      if (at === chunk.length || this.#part === 'end') return at;
      this.#head.push(chunk[at++] ?? 0);
      if (this.#head.length === (this.#part === 'frame' ? FRAME_HEAD_BYTES : BLOCK_HEAD_BYTES))
        this.#accept(Buffer.from(this.#head.splice(0)));
    }
  }

  #accept(head: Buffer): void {
    if (this.#part === 'frame') {
      const flags = head.readUInt8(4);
      const isSingleSegment = (flags >> 5) & 1;
      const sizeBytes = flags >> 6 === 0 ? isSingleSegment : 2 ** (flags >> 6);
      const dictionaryBytes = (1 << (flags & 3)) >> 1;
      this.#skip = 1 - isSingleSegment + dictionaryBytes + sizeBytes;
      this.#checksumBytes = flags & 4;
      this.#part = 'block';
      return;
    }
    const block = head.readUIntLE(0, BLOCK_HEAD_BYTES);
    this.#skip = ((block >> 1) & 3) === RLE_BLOCK ? 1 : block >> 3;
    if ((block & 1) === 0) return;
    this.#skip += this.#checksumBytes;
    this.#part = 'end';
  }
}
