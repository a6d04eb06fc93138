/** Writes conditions that no label can express, because they search a list, a long text or the whole body of a request. */

import type { Condition } from './account.ts';
import { sha256 } from './source/files.ts';

/** Returns the expression of a template that is true if the regular expression matches anywhere in `operand`. */
export function search(pattern: string, operand: string): string {
  return `match ${JSON.stringify(pattern)} ${operand}`;
}

/**
 * Returns a condition on a new label, whose template prints `true` or `false`. The label's name begins with `subject`.
 *
 * If the template fails for a body, the alert lacks the label. The condition then holds only if its route `pages`
 * somebody, so a failure loses no page.
 */
export function templateCondition(
  subject: string,
  template: string,
  { isNegated, pages }: { readonly isNegated: boolean; readonly pages: boolean },
): Condition {
  return {
    label: `${subject}_test_${sha256(template).slice(0, 6)}`,
    operator: pages ? '!=' : '=',
    value: String(pages === isNegated),
    template,
  };
}
