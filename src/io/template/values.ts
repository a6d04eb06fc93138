/**
 * Go's values in templates. Go's types remain distinct, because the output depends on them: an
 * integer prints differently from a float, and a missing key of a map differently from a missing
 * field of a struct.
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
 * Types of the parameters of functions and methods, by their Go names. `value` is Go's
 * `reflect.Value`: it accepts any value, as `any` does.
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
  /** The type of any number of further arguments. */
  readonly rest?: GoParameter;
  /**
   * Throws an error with the reason. `self` is the receiver of a method, and null for a function.
   */
  readonly call: (args: readonly GoValue[], run: GoRun, self: GoValue) => GoValue;
}

/** The environment that the execution provides to functions. */
export interface GoRun {
  readonly context: RenderContext;
  /** Counts work that grows with the data, in units of one simple step. Throws over the limit. */
  readonly spend: (steps: number) => void;
  readonly allowance: Allowance;
}

/** The external inputs of a rendering. */
export interface RenderContext {
  /** Epoch milliseconds: the time for `now` and `since`. */
  readonly nowMs: number;
  readonly zones: Zones;
  /** Gives a label of the route, for `routeLabels`; there are none by default. */
  readonly routeLabel?: (name: string) => string;
  /** Shared by renderings that belong together; a new one by default. */
  readonly allowance?: Allowance;
}

/** What renderings may take, and what they have taken. {@link TEMPLATE_LIMITS} documents the duration of a step. */
export interface Allowance {
  /** Steps. */
  used: number;
  readonly limit: number;
  /** Characters of output. */
  written: number;
  readonly writtenMax: number;
  /** The regular expressions whose compilation was charged. */
  readonly expressions: Set<string>;
}

/** Time zones, by their IANA names; 'Local' is the zone of this process. */
export interface Zones {
  /** What the location 'Local' prints as, if not as that. */
  readonly localName?: string;
  /** Undefined for an unknown zone. */
  readonly at: (zone: string, epochSeconds: number) => ZoneOffset | undefined;
}

export interface ZoneOffset {
  /** East of UTC. */
  readonly offsetSeconds: number;
  /** Such as CET, or +03 where a zone has no abbreviation. */
  readonly abbreviation: string;
}

export interface GoType {
  /** As `printf "%T"` has it, such as `template.KV`. */
  readonly name: string;
  readonly methods: ReadonlyMap<string, GoFunction>;
  /** Go's `String()` method, by which values print. */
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
  /** Further fields that a template can read, and that are neither printed nor in JSON. */
  readonly unlistedFields?: readonly string[];
  /** The names that JSON has for fields, where they differ. */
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
  /** Only its own properties count, so that a key may have any name. */
  readonly entries: Readonly<Record<string, GoValue>>;

  constructor(type: GoMapType, entries: Readonly<Record<string, GoValue>>) {
    this.type = type;
    this.entries = entries;
  }
}

export class GoStruct {
  readonly type: GoStructType;
  /** Has each of `type.fields`. */
  readonly fields: Readonly<Record<string, GoValue>>;

  constructor(type: GoStructType, fields: Readonly<Record<string, GoValue>>) {
    this.type = type;
    this.fields = fields;
  }
}

export class GoTime {
  /** Whole seconds since 1970-01-01 UTC; negative before. */
  readonly seconds: number;
  /** 0 to 999,999,999 */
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

/** An argument that the executor has checked to be a string. */
export function textArgument(value: GoValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
