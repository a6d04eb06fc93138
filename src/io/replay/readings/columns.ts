/**
 * Aggregates the readings of many series by minute, keeping the minimum, the maximum and the last value.
 *
 * The work is linear in the number of readings. The values are kept in growing typed arrays, because one segment of the
 * log holds a million readings.
 */

export const MINUTE_MS = 60_000;

/** The per-minute aggregates of one series in time order, as columns of equal length. */
export interface Minutes {
  /** Minutes since 1970. */
  readonly minute: Uint32Array;
  readonly min: Float64Array;
  readonly max: Float64Array;
  readonly last: Float64Array;
}

export class MinuteColumns {
  #size = 0;
  #minute = new Uint32Array(1_024);
  #min = new Float64Array(1_024);
  #max = new Float64Array(1_024);
  #last = new Float64Array(1_024);
  /** For each series id, the number of its newest row. Rows count from 1, and 0 means none. */
  #newest = new Int32Array(1_024);
  /** For each row, the number of the previous row of the same series. Rows count from 1, and 0 means none. */
  #previous = new Int32Array(1_024);

  add(id: number, at: number, value: number): void {
    if (id >= this.#newest.length) this.#newest = enlarge(this.#newest, id + 1);
    const minute = Math.floor(at / MINUTE_MS);
    const row = (this.#newest[id] as number) - 1;
    if (row >= 0 && this.#minute[row] === minute) {
      if (value < (this.#min[row] as number)) this.#min[row] = value;
      if (value > (this.#max[row] as number)) this.#max[row] = value;
      this.#last[row] = value;
      return;
    }
    this.#append(id, minute, value);
  }

  #append(id: number, minute: number, value: number): void {
    const row = this.#size++;
    if (row === this.#previous.length) {
      this.#previous = enlarge(this.#previous, row + 1);
      this.#minute = enlarge(this.#minute, row + 1);
      this.#min = enlarge(this.#min, row + 1);
      this.#max = enlarge(this.#max, row + 1);
      this.#last = enlarge(this.#last, row + 1);
    }
    this.#previous[row] = this.#newest[id] as number;
    this.#minute[row] = minute;
    this.#min[row] = value;
    this.#max[row] = value;
    this.#last[row] = value;
    this.#newest[id] = row + 1;
  }

  /** Yields the minutes of each series, in ascending order of id. */
  *series(): Generator<readonly [id: number, minutes: Minutes]> {
    for (let id = 0; id < this.#newest.length; id++) {
      if (this.#newest[id] !== 0) yield [id, this.minutesOf(id)];
    }
  }

  /** Returns the minutes of one series. The columns are empty if the series has no readings. */
  minutesOf(id: number): Minutes {
    let count = 0;
    const newest = this.#newest[id] ?? 0;
    for (let row = newest; row > 0; row = this.#previous[row - 1] as number) count++;
    const minutes = {
      minute: new Uint32Array(count),
      min: new Float64Array(count),
      max: new Float64Array(count),
      last: new Float64Array(count),
    };
    for (let row = newest; row > 0; row = this.#previous[row - 1] as number) {
      count--;
      minutes.minute[count] = this.#minute[row - 1] as number;
      minutes.min[count] = this.#min[row - 1] as number;
      minutes.max[count] = this.#max[row - 1] as number;
      minutes.last[count] = this.#last[row - 1] as number;
    }
    return minutes;
  }
}

function enlarge<Column extends Float64Array | Int32Array | Uint32Array>(
  column: Column,
  least: number,
): Column {
  const longer = new (column.constructor as new (length: number) => Column)(
    Math.max(least, 2 * column.length),
  );
  longer.set(column);
  return longer;
}
