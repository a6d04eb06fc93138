/**
 * Parses a JSON list of any size in slices, so that no call of `JSON.parse` gets more than one slice or one item.
 *
 * The result is the same as from `JSON.parse` on the whole body, or else a {@link BodyFault} is thrown. An item that
 * exceeds a limit is not parsed: an {@link Oversized} takes its place, and the other items are still read. The
 * generator yields at least once per slice of bytes, even if that slice completes no item.
 */

import { HTTP_LIMITS, type LimitName } from '../limits.ts';

export interface Slice {
  readonly items: readonly unknown[];
  /** The index of the first item in the whole list. */
  readonly first: number;
}

/** Takes the place of a list item that exceeds a limit. */
export class Oversized {
  readonly limit: LimitName;
  readonly message: string;

  constructor(limit: LimitName, message: string) {
    this.limit = limit;
    this.message = message;
  }
}

/** An error that rejects the whole body. */
export class BodyFault extends Error {
  readonly status: 400 | 413 | 429 | 503;
  readonly limit: LimitName | null;

  constructor(status: 400 | 413 | 429 | 503, message: string, limit: LimitName | null = null) {
    super(message);
    this.status = status;
    this.limit = limit;
  }
}

/** A JSON syntax error. It has no position; the caller finds the position by parsing the whole body. */
export class NotJson extends BodyFault {
  constructor() {
    super(400, 'the body is not JSON');
  }
}

export interface ListShape {
  readonly itemsMax: number;
  readonly valuesPerItemMax: number;
  readonly sliceBytes: number;
}

/**
 * Yields the items of the list whose opening bracket is just before `at`. Returns the offset after its closing bracket.
 */
export function* jsonSlices(body: Buffer, at: number, shape: ListShape): Generator<Slice, number> {
  const { itemBytes, nesting, numberLength } = HTTP_LIMITS;
  const { sliceBytes } = shape;
  let count = 0;
  let sliceStart = at;
  let sliceFirst = 0;
  let itemStart = at;
  let isEmpty = true;
  let depth = 1;
  let values = 0;
  let run = 0;
  let over: Oversized | null = null;
  let pauseAt = at + sliceBytes;
  const parsed = (end: number): Slice => {
    return { items: parsedItems(body, sliceStart, end), first: sliceFirst };
  };
  for (let position = at; position < body.length; position++) {
    if (position >= pauseAt) {
      yield { items: [], first: count };
      pauseAt = position + sliceBytes;
    }
    switch (body[position]) {
      case QUOTE:
        isEmpty = false;
        run = 0;
        for (position++; position < body.length && body[position] !== QUOTE; position++) {
          if (body[position] === BACKSLASH) position++;
          if (position < pauseAt) continue;
          yield { items: [], first: count };
          pauseAt = position + sliceBytes;
        }
        continue;
      case OPEN_BRACE:
      case OPEN_BRACKET:
        isEmpty = false;
        values++;
        if (++depth > nesting + 1)
          over ??= new Oversized('nesting', `is nested more than ${nesting} levels deep`);
        break;
      case CLOSE_BRACE:
      case CLOSE_BRACKET:
        depth--;
        break;
      case COMMA:
        if (depth > 1) values++;
        break;
      case COLON:
        isEmpty = false;
        run = 0;
        continue;
      case SPACE:
      case TAB:
      case LINE_FEED:
      case CARRIAGE_RETURN:
        run = 0;
        continue;
      default:
        isEmpty = false;
        if (++run > numberLength) {
          over ??= new Oversized(
            'number-length',
            `has a number with more than ${numberLength} digits`,
          );
        }
        continue;
    }
    run = 0;
    const isEnd = depth === 0;
    if (!isEnd && (depth > 1 || body[position] !== COMMA)) continue;
    if (isEnd && body[position] !== CLOSE_BRACKET) throw new NotJson();
    if (isEmpty && isEnd && count === 0) return position + 1;
    if (isEmpty) throw new NotJson();
    if (count === shape.itemsMax) {
      throw new BodyFault(413, `the body has more than ${count} items: split the request`, 'items');
    }
    if (position - itemStart > itemBytes) {
      over ??= new Oversized('item-bytes', `is larger than ${itemBytes} bytes`);
    }
    if (values > shape.valuesPerItemMax) {
      over ??= new Oversized('item-values', `has more than ${shape.valuesPerItemMax} values`);
    }
    const isFull = isEnd || position - sliceStart >= sliceBytes;
    if (over !== null) {
      if (itemStart > sliceStart) yield parsed(itemStart - 1);
      yield { items: [over], first: count };
    } else if (isFull) {
      yield parsed(position);
    }
    count++;
    if (over !== null || isFull) {
      sliceStart = position + 1;
      sliceFirst = count;
      pauseAt = position + sliceBytes;
    }
    if (isEnd) return position + 1;
    itemStart = position + 1;
    isEmpty = true;
    values = 0;
    over = null;
  }
  throw new NotJson();
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const COMMA = 0x2c;
const COLON = 0x3a;
const SPACE = 0x20;
const TAB = 0x09;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

function parsedItems(body: Buffer, start: number, end: number): readonly unknown[] {
  try {
    // Bytes that are not UTF-8 become U+FFFD, as in Go.
    return JSON.parse(`[${body.toString('utf8', start, end)}]`) as unknown[];
  } catch {
    throw new NotJson();
  }
}
