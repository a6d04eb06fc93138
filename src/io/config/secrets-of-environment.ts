/**
 * Fills in `${NAME}` in the secrets of a configuration from the environment of the process. Pure.
 *
 * Promise: only secrets change, so that a template keeps its `${1}`, and a variable that is not set is a
 * problem at its place. Only the settings contain the values: the text of the file keeps the names
 * of the variables.
 */

import { asObject } from '../schema/fields.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '../schema/tree.ts';
import type { Reader } from './reader.ts';
import { isSecret } from './secret-keys.ts';

/** The variables of a process; null leaves the configuration as it is. */
export type Environment = Readonly<Record<string, string | undefined>> | null;

export function withSecretsOf(
  environment: Environment,
  sections: Fields,
  reader: Pick<Reader, 'problem'>,
): Fields {
  if (environment === null) return sections;
  const filled = (value: Value, path: Path): Value => {
    if (value === null) return null;
    if (value instanceof Scalar) {
      if (!isSecret(path.filter((step) => typeof step === 'string'))) return value;
      const text = value.text.replace(/\$\{(\w+)\}/g, (whole, name: string) => {
        const found = environment[name];
        if (found !== undefined) return found;
        const message = `the environment has no variable ${name}`;
        reader.problem(path, message, 'set it for this process, or write the value');
        return whole;
      });
      return text === value.text ? value : new Scalar(text, false);
    }
    if (isFields(value)) return filledFields(value, path);
    return value.map((item, i) => filled(item, [...path, i]));
  };
  const filledFields = (fields: Fields, path: Path): Fields =>
    asObject(Object.entries(fields).map(([key, value]) => [key, filled(value, [...path, key])]));
  return filledFields(sections, []);
}
