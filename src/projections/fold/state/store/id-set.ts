/** A set of small integers, stored as one bit each. A set of a million series ids fits into a processor's cache. */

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
