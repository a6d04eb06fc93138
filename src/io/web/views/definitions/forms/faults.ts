/** Assigns each of the server's errors about a definition to the field of the form that is at fault. */

import type { FormField } from '#service/api/forms.ts';
import { CHANNELS_KEY, sentence, sentencesOf, type KeyProblem } from '../editor/problems.ts';
import { fits, isEmpty, valueAt, type Path } from './values.ts';

export interface Fault {
  /** The path of the field that shows the error. It is empty if the error concerns the whole definition. */
  readonly path: Path;
  readonly text: string;
}

/** Matches the first step of a path, such as `steps`, `.notify`, `[0]` or `["a b"]`. */
const STEP = /^(?:\.?([\w-]+)|\[(\d+)\]|\[("(?:[^"\\]|\\.)*")\])/;

export function faultOf(form: FormField, definition: unknown, problem: KeyProblem): Fault {
  const { key, parts, text } = problem;
  if (parts === undefined) return { path: key === CHANNELS_KEY ? [key] : [], text };
  const path: (string | number)[] = [];
  let field = form;
  let rest = parts.path;
  for (let found = STEP.exec(rest); found !== null; found = STEP.exec(rest)) {
    const [whole, word, index, quoted = '""'] = found;
    const step = index === undefined ? (word ?? (JSON.parse(quoted) as string)) : Number(index);
    const inner = fits(field, valueAt(definition, path)) ? fieldBelow(field, step) : undefined;
    if (inner === undefined) break;
    path.push(step);
    [field, rest] = [inner, rest.slice(whole.length)];
  }
  // The error is about a key that has no field of its own, so keep the part of the path that names this key.
  if (rest !== '') {
    const hint = parts.hint && `. ${sentence(parts.hint)}`;
    return { path, text: `${rest.replace(/^\./, '')}: ${parts.message}${hint || '.'}` };
  }
  // The server reports a missing key at its group.
  const missing = field.fields?.find((each) => each.key === parts.field && field.type === 'group');
  if (missing?.key !== undefined && missing.type !== 'group') path.push(missing.key);
  const isMissing = parts.code === 'required' && isEmpty(valueAt(definition, path));
  return { path, text: isMissing ? 'This is required.' : sentencesOf(parts) };
}

function fieldBelow({ fields, item }: FormField, step: string | number): FormField | undefined {
  return item ?? fields?.find(({ key }) => key === step);
}

/** Returns whether `path` is `prefix`, or lies below it. */
export function isWithin(path: Path, prefix: Path): boolean {
  return prefix.every((step, i) => step === path[i]);
}
