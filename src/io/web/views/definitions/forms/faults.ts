/** Assigns each of the server's errors about a definition to the field of the form that is at fault. */

import type { FormField } from '../../../../service/api/forms.ts';
import { CHANNELS_KEY, sentence, withoutBrackets, type KeyProblem } from '../editor/problems.ts';
import { fits, isEmpty, valueAt, type Path } from './values.ts';

export interface Fault {
  /** The path of the field that shows the error. It is empty if the error concerns the whole definition. */
  readonly path: Path;
  readonly text: string;
}

const STEP = /^(?:\.?([\w-]+)|\[(\d+)\]|\[("(?:[^"\\]|\\.)*")\])/;

/** Matches the errors that say only that a value is missing, in words that suit the file and not a form. */
const MISSING = /^is missing|^is empty|^is an empty list|^type a name|_file|in a file|global/;

export function faultOf(form: FormField, definition: unknown, problem: KeyProblem): Fault {
  const { text } = problem;
  if (problem.key === CHANNELS_KEY) return { path: [CHANNELS_KEY], text };
  const path: (string | number)[] = [];
  let [field, rest] = [form, text];
  for (let found = STEP.exec(rest); found !== null; found = STEP.exec(rest)) {
    const [whole, word, index, quoted = '""'] = found;
    const step = index === undefined ? (word ?? (JSON.parse(quoted) as string)) : Number(index);
    const inner = fits(field, valueAt(definition, path)) ? fieldBelow(field, step) : undefined;
    if (inner === undefined) break;
    path.push(step);
    [field, rest] = [inner, rest.slice(whole.length)];
  }
  // The error is about a key that has no field of its own, so keep the part of the path that names this key.
  if (!rest.startsWith(': ')) return { path, text: withoutBrackets(rest.replace(/^\./, '')) };
  const message = rest.slice(2);
  // The server reports a missing key at its group, and names the key in the hint.
  const wanted = /\(hint: add (\w+)(?::| here)/.exec(message)?.[1];
  const missing = field.fields?.find(({ key }) => key === wanted && field.type === 'group');
  if (missing?.key !== undefined && missing.type !== 'group') path.push(missing.key);
  const isMissing = isEmpty(valueAt(definition, path)) && MISSING.test(message);
  return { path, text: isMissing ? 'This is required.' : sentence(withoutBrackets(message)) };
}

function fieldBelow({ fields, item }: FormField, step: string | number): FormField | undefined {
  return item ?? fields?.find(({ key }) => key === step);
}

/** Returns whether `path` is `prefix`, or lies below it. */
export function isWithin(path: Path, prefix: Path): boolean {
  return prefix.every((step, i) => step === path[i]);
}
