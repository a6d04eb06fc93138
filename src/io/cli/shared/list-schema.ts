/** Names the schema of a list that a command prints with `-o json`. */

/** The lists whose schema is not at version 1. */
const VERSIONS: Readonly<Record<string, number>> = { incidents: 2 };

/** Returns the value of the key `schema`, such as `tocsin.alerts/1` for the list `alerts`. */
export function listSchemaName(list: string): string {
  return `tocsin.${list}/${VERSIONS[list] ?? 1}`;
}
