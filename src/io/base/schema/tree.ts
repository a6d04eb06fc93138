/**
 * The tree of a parsed YAML file, which is the input of the schemas. Scalars stay strings until a schema converts them.
 */

/** A leaf of the tree. */
export class Scalar {
  readonly text: string;
  /** True if the scalar has no quotes. Only then may it be read as a number or a boolean. */
  readonly plain: boolean;

  constructor(text: string, plain: boolean) {
    this.text = text;
    this.plain = plain;
  }
}

/** A YAML map. It has no prototype, so `__proto__` is an ordinary key. */
export interface Fields {
  readonly [key: string]: Value;
}

export type Value = Scalar | readonly Value[] | Fields | null;

/** The keys and list indexes that lead from the top of the file to a value. */
export type Path = readonly (string | number)[];

export function isFields(value: unknown): value is Fields {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof Scalar)
  );
}

/** Returns the text of a scalar, or an empty string for any other value. */
export function scalarText(value: Value | undefined): string {
  return value instanceof Scalar ? value.text : '';
}
