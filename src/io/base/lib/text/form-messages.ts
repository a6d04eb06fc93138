/**
 * The errors and warnings that a form shows. A sentence is written for the configuration file and the command line. A
 * form needs its parts: the field, words without keys and flags, and perhaps a button. The code that words the sentence
 * also gives the parts, so no client depends on the wording.
 */

import type { FormMessage, Warning } from '../../ports/forms.ts';

/** What a form shows in place of the parts of the sentence, or in addition to them. */
export type InForm = Partial<Omit<FormMessage, 'detail'>>;

/** A hint, alone or with what a form shows differently. */
export type Advice = string | { readonly hint: string; readonly inForm?: InForm };

/** Words an error or a warning, such as `cron: selects no day (hint: remove the 31)`. */
export function worded(message: string, hint = '', inForm: InForm = {}): FormMessage {
  const { path = '' } = inForm;
  const detail = `${path && `${path}: `}${message}${hint && ` (hint: ${hint})`}`;
  return { detail, path, message, hint, ...inForm };
}

export function adviceOf(advice: Advice): Exclude<Advice, string> {
  return typeof advice === 'string' ? { hint: advice } : advice;
}

/** Returns a hint whose button writes `value` into the field. */
export function writeValue(value: string, before = ''): Advice {
  return { hint: `${before}write '${value}'`, inForm: { remedy: { value } } };
}

export function detailOf(warning: Warning): string {
  return typeof warning === 'string' ? warning : warning.detail;
}

/** A plain sentence gets no field, no code and no button. Only its hint is set apart, whatever the words are. */
export function partsOf(warning: Warning): FormMessage {
  if (typeof warning !== 'string') return warning;
  const [, message = warning, hint] = /^(.*) \(hint: (.*)\)$/s.exec(warning) ?? [];
  return worded(message, hint);
}

/** Returns the key `warningParts` of an answer, or no key if there is no warning. */
export function warningFields(all: readonly Warning[]): { warningParts?: FormMessage[] } {
  return all.length === 0 ? {} : { warningParts: all.map(partsOf) };
}

/** Returns the sentence of each warning of an answer, as the command line prints it. */
export function warningSentences({
  warningParts = [],
}: {
  readonly warningParts?: readonly FormMessage[] | undefined;
}): string[] {
  return warningParts.map(detailOf);
}
