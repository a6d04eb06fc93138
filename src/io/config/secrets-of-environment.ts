/**
 * Replaces `${NAME}` in the secrets of a configuration with the values of environment variables. A variable that is not
 * set is reported as a problem.
 *
 * Only secrets are expanded, so a template keeps its `${1}`. The values go only into the parsed settings; the stored
 * text of the file keeps the names of the variables.
 */

import { asObject } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '#base/schema/tree.ts';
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
  return withEachSecret(sections, (text, path) =>
    text.replace(VARIABLE, (whole, name: string) => {
      const found = environment[name];
      if (found !== undefined) return found;
      const message = `the environment has no variable ${name}`;
      reader.problem(path, message, 'set it for this process, or write the value');
      return whole;
    }),
  );
}

/**
 * Replaces each secret URL or topic that needs variables with a valid value that leads nowhere. A what-if sends nothing, so
 * it can then read a file whose variables it does not have. Other secrets are valid with `${NAME}` in them.
 */
export function withStandIns(sections: Fields): Fields {
  return withEachSecret(sections, (text, path) => {
    const key = String(path.at(-1));
    if (key === 'topic') return text.replace(VARIABLE, '_$1');
    const isIncomplete = /(^|_)url$/.test(key) && text.search(VARIABLE) >= 0 && !URL.canParse(text);
    return isIncomplete
      ? `https://variable.invalid/${encodeURIComponent(text.toWellFormed())}`
      : text;
  });
}

const VARIABLE = /\$\{(\w+)\}/g;

function withEachSecret(sections: Fields, replace: (text: string, path: Path) => string): Fields {
  const filled = (value: Value, path: Path): Value => {
    if (value === null) return null;
    if (value instanceof Scalar) {
      if (!isSecret(path.filter((step) => typeof step === 'string'))) return value;
      const text = replace(value.text, path);
      return text === value.text ? value : new Scalar(text, false);
    }
    if (isFields(value)) return filledFields(value, path);
    return value.map((item, i) => filled(item, [...path, i]));
  };
  const filledFields = (fields: Fields, path: Path): Fields =>
    asObject(Object.entries(fields).map(([key, value]) => [key, filled(value, [...path, key])]));
  return filledFields(sections, []);
}
