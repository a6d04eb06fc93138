/**
 * Replaces `${NAME}` in the secrets of a configuration with the values of environment variables. A variable that is not
 * set is reported as a problem.
 *
 * Only secrets are expanded, so a template keeps its `${1}`. The values go only into the parsed settings; the stored
 * text of the file keeps the names of the variables.
 */

import { asObject } from '../base/schema/fields.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '../base/schema/tree.ts';
import type { Reader } from './reader.ts';
import { isSecret } from './secret-keys.ts';

/** The environment variables of a process. Null means that nothing is expanded. */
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
