/** Validates the names of labels and annotations, in Alertmanager's classic and UTF-8 modes. */

const CLASSIC_NAME = /^[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Returns why a name is invalid, or null if it is valid. The message begins like Alertmanager's: `invalid name ""`. */
export function nameFault(
  name: string,
  classicNames: boolean,
  what: 'name' | 'label name' = 'name',
): string | null {
  const reason = reasonOf(name, classicNames);
  return reason === null ? null : `invalid ${what} ${JSON.stringify(name.slice(0, 80))}: ${reason}`;
}

function reasonOf(name: string, classicNames: boolean): string | null {
  if (name === '') return 'it is empty';
  if (!name.isWellFormed()) return 'it is not valid Unicode';
  if (classicNames && !CLASSIC_NAME.test(name)) {
    return 'it has characters other than ASCII letters, digits and _';
  }
  return null;
}
