/** A set of small whole numbers with one bit for each: that of a million series fits into the cache of a processor. */

export class IdSet {
  #words = new Int32Array(0);

  has(id: number): boolean {
    const position = id >>> 5;
    return position < this.#words.length && ((this.#words[position] as number) & (1 << id)) !== 0;
  }

  add(id: number): void {
    const position = id >>> 5;
    if (position >= this.#words.length) {
      const larger = new Int32Array(2 * (position + 1));
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words[position] = (this.#words[position] as number) | (1 << id);
  }

  delete(id: number): void {
    if (this.has(id)) this.#words[id >>> 5] = (this.#words[id >>> 5] as number) & ~(1 << id);
  }
}
