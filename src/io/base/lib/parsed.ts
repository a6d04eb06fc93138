/** The result of parsing a string: either a value, or an error message with a hint on how to fix it. */

import { adviceOf, type Advice, type InForm } from './text/form-messages.ts';

export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | {
      readonly ok: false;
      readonly message: string;
      readonly hint: string;
      readonly inForm?: InForm;
    };

export function good<T>(value: T): Parsed<T> {
  return { ok: true, value };
}

export function bad(message: string, advice: Advice = ''): Parsed<never> {
  return { ok: false, message, ...adviceOf(advice) };
}
