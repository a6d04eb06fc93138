/** Parses JSON where the caller needs no reason for a failure. `json-syntax.ts` explains a syntax error. */

export type JsonObject = Readonly<Record<string, unknown>>;

/** Whether a value is an object, and neither null nor a list. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the parsed value, or undefined if the text is not JSON. */
export function jsonValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the parsed object, or null if the text is anything other than a JSON object. */
export function jsonObject(text: string): JsonObject | null {
  const value = jsonValue(text);
  return isObject(value) ? value : null;
}
