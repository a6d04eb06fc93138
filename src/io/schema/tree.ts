/** The tree of a parsed YAML file, which schemas read. Scalars remain text. */

/** A leaf of the tree. */
export class Scalar {
  readonly text: string;
  /** Written without quotes, so that it may mean a number or a flag. */
  readonly plain: boolean;

  constructor(text: string, plain: boolean) {
    this.text = text;
    this.plain = plain;
  }
}

/** A map without a prototype, so that a key called `__proto__` is only a key. */
export interface Fields {
  readonly [key: string]: Value;
}

export type Value = Scalar | readonly Value[] | Fields | null;

/** A position in the tree of the file: keys and list positions from the top. */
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
