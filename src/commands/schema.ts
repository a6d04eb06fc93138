/**
 * The building blocks for the schemas of stored commands. A schema encodes a value as plain arrays, strings, numbers
 * and bytes in a fixed order, and validates everything that it decodes.
 *
 * Equal values have equal wire forms, so their bytes can be hashed. An invalid value is rejected with its location and
 * the reason. This file knows nothing of msgpack, files or sockets.
 */

/** The encoded form of a value. It has arrays but no objects, so the order of keys can never change the bytes. */
export type Wire = null | boolean | number | string | Uint8Array | readonly Wire[];

/** The error for a value that does not fit its schema. `where` is the path of the value, such as `alerts[3].labels`. */
export class MalformedCommand extends Error {
  readonly code = 'malformed-command';
  readonly where: string;
  readonly #problem: string;

  constructor(where: string, problem: string) {
    super(`${where}: ${problem}`);
    this.name = 'MalformedCommand';
    this.where = where;
    this.#problem = problem;
  }

  /** Returns the same error with `where` prepended to its path. */
  within(where: string): MalformedCommand {
    return new MalformedCommand(where + this.where, this.#problem);
  }
}

/**
 * Rethrows an error from a nested value, with `where` prepended to its path. Nested values are processed with the path
 * `''`, and paths are only built for errors. Otherwise a batch of a thousand alerts would build ten thousand paths.
 */
export function rethrowWithin(error: unknown, where: string): never {
  throw error instanceof MalformedCommand ? error.within(where) : error;
}

export interface Schema<T> {
  /** Encodes `value`. It validates as strictly as `decode`, so that every stored value can be read back. */
  encode(value: T, where: string): Wire;
  /** Decodes the result of `encode`. Throws {@link MalformedCommand} if `wire` is invalid. */
  decode(wire: unknown, where: string): T;
}

export type TypeOf<S> = S extends Schema<infer T> ? T : never;

/**
 * The type of the record schema `S`, with the fields `Names` made optional. It is for fields that a later version has
 * added.
 */
export type WithOptional<S, Names extends string> = Omit<TypeOf<S>, Names> & {
  readonly [Name in Names & keyof TypeOf<S>]?: TypeOf<S>[Name] | undefined;
};

/** A string of at most `lengthMax` UTF-16 units. Lone surrogates are rejected, because they have no UTF-8 form. */
export function text(lengthMax: number): Schema<string> {
  return checked((value, where) => {
    if (typeof value !== 'string') throw new MalformedCommand(where, 'is not text');
    if (value.length > lengthMax) {
      throw new MalformedCommand(where, `has ${value.length} characters, at most ${lengthMax} fit`);
    }
    if (!value.isWellFormed()) throw new MalformedCommand(where, 'is not valid Unicode');
    return value;
  });
}

/** An id that a node has generated. It has only letters, digits and dashes, so it is safe as a key and in a URL. */
export const mintedId: Schema<string> = checked((value, where) => {
  if (typeof value !== 'string' || !/^[0-9A-Za-z-]{1,64}$/.test(value)) {
    throw new MalformedCommand(where, 'is not an id of letters, digits and dashes');
  }
  return value;
});

/** A string of at most `lengthMax` lower-case hexadecimal digits. The empty string is allowed. */
export function hexText(lengthMax: number): Schema<string> {
  return checked((value, where) => {
    if (typeof value !== 'string' || value.length > lengthMax || !/^[0-9a-f]*$/.test(value)) {
      throw new MalformedCommand(where, `is not up to ${lengthMax} hexadecimal digits`);
    }
    return value;
  });
}

/** A finite number; minus zero becomes zero because msgpack has no minus zero. */
export const finite: Schema<number> = checked((value, where) => {
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    throw new MalformedCommand(where, 'is not a finite number');
  }
  return value === 0 ? 0 : value;
});

/** A whole number from `min` to `max`. */
export function whole(min: number, max: number): Schema<number> {
  return checked((value, where) => {
    if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < min || value > max) {
      throw new MalformedCommand(where, `is not a whole number from ${min} to ${max}`);
    }
    return value === 0 ? 0 : value;
  });
}

/** Epoch milliseconds, in 48 bits: up to the year 10889. */
export const time = whole(0, 281_474_976_710_655);

const offsetMs = whole(-281_474_976_710_655, 281_474_976_710_655);

/** How far one clock is ahead of another, in milliseconds. An absent offset is stored as zero. */
export const offset: Schema<number | undefined> = {
  encode: (value, where) => offsetMs.encode(value ?? 0, where),
  decode: (wire, where) => offsetMs.decode(wire, where) || undefined,
};

/** A duration in milliseconds. */
export const span = whole(0, 281_474_976_710_655);

export const flag: Schema<boolean> = checked((value, where) => {
  if (typeof value !== 'boolean') throw new MalformedCommand(where, 'is not true or false');
  return value;
});

/** The value `true`, for an optional field that is either set or absent. */
export const mark: Schema<true> = checked<true>((value, where) => {
  if (value !== true) throw new MalformedCommand(where, 'is not true');
  return value;
});

/** A string that is one of `words`. */
export function oneOf<const T extends string>(words: readonly T[]): Schema<T> {
  return checked((value, where) => {
    const found = words.find((word) => word === value);
    if (found === undefined) {
      throw new MalformedCommand(where, `is none of ${words.join(', ')}`);
    }
    return found;
  });
}

/** A list of at most `countMax` items. */
export function list<T>(item: Schema<T>, countMax: number): Schema<readonly T[]> {
  const items = (value: unknown, where: string): readonly unknown[] => {
    if (!Array.isArray(value)) throw new MalformedCommand(where, 'is not a list');
    if (value.length > countMax) {
      throw new MalformedCommand(where, `has ${value.length} items, at most ${countMax} fit`);
    }
    return value;
  };
  const each = <From, To>(
    value: unknown,
    where: string,
    convert: (one: From, place: string) => To,
  ): readonly To[] => {
    const given = items(value, where);
    const all: To[] = [];
    try {
      for (const one of given) all.push(convert(one as From, ''));
    } catch (error) {
      rethrowWithin(error, `${where}[${all.length}]`);
    }
    return all;
  };
  return {
    encode: (value, where) => each(value, where, (one: T, place) => item.encode(one, place)),
    decode: (wire, where) => each(wire, where, (one, place) => item.decode(one, place)),
  };
}

/** A value or null. `undefined` is not allowed. */
export function optional<T>(inner: Schema<T>): Schema<T | null> {
  return {
    encode: (value, where) => (value === null ? null : inner.encode(value, where)),
    decode: (wire, where) => (wire === null ? null : inner.decode(wire, where)),
  };
}

/** A value or `undefined`, for a field that a later version of a command has added. `undefined` is stored as null. */
export function omittable<T>(inner: Schema<T>): Schema<T | undefined> {
  return {
    encode: (value, where) => (value === undefined ? null : inner.encode(value, where)),
    decode: (wire, where) => (wire === null ? undefined : inner.decode(wire, where)),
  };
}

type Fields = Readonly<Record<string, Schema<unknown>>>;
type RecordOf<F> = { readonly [K in keyof F]: TypeOf<F[K]> };

/**
 * A record, which is stored as an array of its fields in the order of their declaration.
 *
 * The `later` fields were added by a later reducer version, and are optional. A record that has none of them is stored
 * exactly as earlier builds stored it, so those builds can read it.
 */
export function record<const F extends Fields>(fields: F): Schema<RecordOf<F>>;
export function record<const F extends Fields, const L extends Fields>(
  fields: F,
  later: L,
): Schema<RecordOf<F> & Partial<RecordOf<L>>>;
export function record(fields: Fields, later?: Fields): Schema<RecordOf<Fields>> {
  return later === undefined ? fixedRecord(fields) : extendedRecord(fields, later);
}

function extendedRecord(fields: Fields, later: Fields): Schema<RecordOf<Fields>> {
  const optionals = Object.entries(later).map(([name, each]) => [name, omittable(each)] as const);
  const full = fixedRecord({ ...fields, ...Object.fromEntries(optionals) });
  const required = fixedRecord(fields);
  const countMin = Object.keys(fields).length;
  const countMax = countMin + optionals.length;
  return {
    encode: (value, where) => {
      const wire = full.encode(value, where) as readonly Wire[];
      return wire.slice(0, Math.max(countMin, wire.findLastIndex((each) => each !== null) + 1));
    },
    decode: (wire, where) => {
      if (!Array.isArray(wire) || wire.length < countMin || wire.length > countMax) {
        throw new MalformedCommand(where, `is not a list of ${countMin} to ${countMax} fields`);
      }
      if (wire.length === countMin) return required.decode(wire, where);
      const value: Record<string, unknown> = required.decode(wire.slice(0, countMin), where);
      for (const [i, [name, schema]] of optionals.entries()) {
        const field = schema.decode(wire[countMin + i] ?? null, `${where}.${name}`);
        if (field !== undefined) value[name] = field;
      }
      return value;
    },
  };
}

function fixedRecord<const F extends Fields>(fields: F): Schema<RecordOf<F>> {
  const all = Object.entries(fields).map(([name, schema]) => ({
    name,
    dotted: `.${name}`,
    schema,
  }));
  /** Returns `.name` of the field at an index, for the path of an error. */
  const pathOfField = (place: number): string => (all[place] as (typeof all)[number]).dotted;
  return {
    encode: (value, where) => {
      const source = value as Readonly<Record<string, unknown>>;
      const wire: Wire[] = [];
      try {
        for (const { name, schema } of all) wire.push(schema.encode(source[name], ''));
      } catch (error) {
        rethrowWithin(error, where + pathOfField(wire.length));
      }
      return wire;
    },
    decode: (wire, where) => {
      if (!Array.isArray(wire) || wire.length !== all.length) {
        throw new MalformedCommand(where, `is not a list of ${all.length} fields`);
      }
      const result: Record<string, unknown> = {};
      let at = 0;
      try {
        for (const { name, schema } of all) {
          result[name] = schema.decode(wire[at], '');
          at++;
        }
      } catch (error) {
        rethrowWithin(error, where + pathOfField(at));
      }
      return result as RecordOf<F>;
    },
  };
}

/**
 * A schema that refers to itself, such as a tree of routes. `depthMax` keeps deeply nested input from overflowing the
 * stack.
 */
export function recursive<T>(depthMax: number, build: (self: Schema<T>) => Schema<T>): Schema<T> {
  let depth = 0;
  const guarded = <R>(where: string, run: () => R): R => {
    if (depth >= depthMax) throw new MalformedCommand(where, `is nested over ${depthMax} deep`);
    depth++;
    try {
      return run();
    } finally {
      depth--;
    }
  };
  const self: Schema<T> = {
    encode: (value, where) => guarded(where, () => inner.encode(value, where)),
    decode: (wire, where) => guarded(where, () => inner.decode(wire, where)),
  };
  const inner = build(self);
  return self;
}

function checked<T extends Wire>(check: (value: unknown, where: string) => T): Schema<T> {
  return { encode: check, decode: check };
}

/**
 * An object without fields. After `const { a, b, ...rest } = model`, the statement `rest satisfies NoFields` does not
 * compile if the model has a field besides `a` and `b`.
 */
export type NoFields = Readonly<Record<string, never>>;
