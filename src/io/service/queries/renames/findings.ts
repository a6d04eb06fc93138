/**
 * Collects the references that cannot follow the rename of a definition.
 *
 * A reference that spells out the old name refuses the rename, because the user can first make it cover both names. A
 * wildcard or a regular expression only causes a warning, because leaving its range may be the purpose of the rename.
 */

import { counted } from '#base/lib/text/counted.ts';
import { detailOf } from '#base/lib/text/form-messages.ts';
import type { Warning } from '#base/ports/forms.ts';

/** The most warnings about references in one answer. Further warnings are only counted. */
const WARNINGS_MAX = 8;

export class Findings {
  readonly refusals = new Set<string>();
  readonly warnings = new Set<Warning>();

  /** Returns the reason to refuse the rename, or null if there is none. */
  refusal(): string | null {
    const [first] = this.refusals;
    const more = this.refusals.size - 1;
    if (first === undefined || more === 0) return first ?? null;
    return `${first}; ${counted(more, 'other reference')} cannot follow either`;
  }

  shownWarnings(): readonly Warning[] {
    const all = [...new Map([...this.warnings].map((each) => [detailOf(each), each])).values()];
    const shown = all.slice(0, WARNINGS_MAX);
    const more = all.length - shown.length;
    return more === 0 ? shown : [...shown, `and ${counted(more, 'more warning')} about references`];
  }
}
