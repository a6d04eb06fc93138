/**
 * Represents Go's values in templates. Go's types are kept distinct, because the output depends on them. For example,
 * an integer prints differently from a float, and a missing key of a map behaves differently from a missing field of a
 * struct.
 *
 * | Go | here |
 * |---|---|
 * | `nil`, and what a template prints as `<no value>` | `null` |
 * | `bool` | `boolean` |
 * | `int` | `bigint`, of 64 bits |
 * | `float64` | `number` |
 * | `string` | `string`; a byte that belongs to no character is a lone surrogate U+DC80 … U+DCFF |
 * | a named scalar: `time.Duration`, `template.HTML`, `uint8` | {@link GoNamed} |
 * | a slice | {@link GoList} |
 * | a map with strings as keys | {@link GoMap} |
 * | a struct | {@link GoStruct} |
 * | `time.Time` | {@link GoTime} |
 *
 * Values never change after they are created. Pure.
 */

export type GoValue =
  | null
  | boolean
  | bigint
  | number
  | string
  | GoNamed
  | GoList
  | GoMap
  | GoStruct
  | GoTime;

/**
 * The parameter types of functions and methods, by their Go names. `value` stands for Go's `reflect.Value`, and accepts
 * any value, as `any` does.
 */
export type GoParameter =
  | 'any'
  | 'value'
  | 'string'
  | 'int'
  | 'float64'
  | 'time.Duration'
  | 'time.Time'
  | '*time.Location'
  | '[]string'
  | '[]interface {}';

/** A function or method that templates call. */
export interface GoFunction {
  readonly parameters: readonly GoParameter[];
  /** The type of the variadic arguments, if the function takes any. */
  readonly rest?: GoParameter;
  /**
   * Calls the function. It fails by throwing an `Error` with the reason. `self` is the receiver of a method, or null
   * for a function.
   */
  readonly call: (args: readonly GoValue[], run: GoRun, self: GoValue) => GoValue;
}

/** The environment that the execution provides to functions. */
export interface GoRun {
  readonly context: RenderContext;
  /** Charges for work that grows with the data, in steps. Throws if the allowance is exceeded. */
  readonly spend: (steps: number) => void;
  readonly allowance: Allowance;
}

/** The external inputs of a rendering. */
export interface RenderContext {
  /** The current time for the functions `now` and `since`, in epoch milliseconds. */
  readonly nowMs: number;
  readonly zones: Zones;
  /** Returns a label of the route, for the function `routeLabels`. If this is absent, all route labels are empty. */
  readonly routeLabel?: (name: string) => string;
  /** An allowance that several renderings share. If this is absent, the rendering gets a new one. */
  readonly allowance?: Allowance;
  /**
   * Set if the data is JSON of an unknown shape. A missing value then prints nothing, and a field of a value that has no
   * fields is missing too. In Go, the first prints `<no value>`, and the second is an error.
   */
  readonly allowsMissing?: boolean;
}

/**
 * How much work and output renderings may use, and how much they have used. {@link TEMPLATE_LIMITS} documents the
 * duration of a step.
 */
export interface Allowance {
  /** The steps used so far. `limit` is their maximum. */
  used: number;
  readonly limit: number;
  /** The characters of output so far. `writtenMax` is their maximum. */
  written: number;
  readonly writtenMax: number;
  /** The regular expressions whose compilation has already been charged. */
  readonly regexes: Set<string>;
}

/** Looks up time zones by their IANA names. 'Local' is the zone of this process. */
export interface Zones {
  /** The name to print for the location 'Local'. The default is 'Local'. */
  readonly localName?: string;
  /** Returns the offset of a zone at a time, or undefined if the zone is unknown. */
  readonly at: (zone: string, epochSeconds: number) => ZoneOffset | undefined;
}

export interface ZoneOffset {
  /** Seconds east of UTC. */
  readonly offsetSeconds: number;
  /** The abbreviation, such as CET, or an offset such as +03 if the zone has none. */
  readonly abbreviation: string;
}

export interface GoType {
  /** The name that `printf "%T"` prints, such as `template.KV`. */
  readonly name: string;
  readonly methods: ReadonlyMap<string, GoFunction>;
  /** The type's `String()` method, if it has one. Values of the type are printed with it. */
  readonly text?: (value: GoValue) => string;
}

export interface GoListType extends GoType {
  readonly element: 'string' | 'any' | 'struct';
}

export interface GoMapType extends GoType {
  /** The value of a missing key: '' for a map of strings, null for a map of any values. */
  readonly missing: '' | null;
}

export interface GoStructType extends GoType {
  /** The names of the fields in their order. */
  readonly fields: readonly string[];
  /** Additional fields that a template can read, but that are neither printed nor included in JSON. */
  readonly unlistedFields?: readonly string[];
  /** The JSON key of each field whose key differs from its name. */
  readonly jsonNames?: Readonly<Record<string, string>>;
}

export class GoNamed {
  readonly type: GoType;
  readonly value: bigint | string;

  constructor(type: GoType, value: bigint | string) {
    this.type = type;
    this.value = value;
  }
}

export class GoList {
  readonly type: GoListType;
  readonly items: readonly GoValue[];

  constructor(type: GoListType, items: readonly GoValue[]) {
    this.type = type;
    this.items = items;
  }
}

export class GoMap {
  readonly type: GoMapType;
  /** The entries of the map. Inherited properties do not count, so any string can be a key. */
  readonly entries: Readonly<Record<string, GoValue>>;

  constructor(type: GoMapType, entries: Readonly<Record<string, GoValue>>) {
    this.type = type;
    this.entries = entries;
  }
}

export class GoStruct {
  readonly type: GoStructType;
  /** The value of each field in `type.fields`. */
  readonly fields: Readonly<Record<string, GoValue>>;

  constructor(type: GoStructType, fields: Readonly<Record<string, GoValue>>) {
    this.type = type;
    this.fields = fields;
  }
}

export class GoTime {
  /** Whole seconds since 1970-01-01 UTC; negative before. */
  readonly seconds: number;
  /** The nanoseconds within the second, from 0 to 999,999,999. */
  readonly nanoseconds: number;
  /** 'UTC', 'Local', an IANA name, or seconds east of UTC such as '+3600'. */
  readonly zone: string;

  constructor(seconds: number, nanoseconds: number, zone = 'UTC') {
    this.seconds = seconds;
    this.nanoseconds = nanoseconds;
    this.zone = zone;
  }

  static ofMs(ms: number, zone = 'UTC'): GoTime {
    const seconds = Math.floor(ms / 1_000);
    return new GoTime(seconds, Math.round((ms - seconds * 1_000) * 1_000_000), zone);
  }
}

/** Returns an argument that the executor has already checked to be a string. */
export function textArgument(value: GoValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
