/** Names an alert for a person. All alerts of one intake may share an `alertname`, which then says nothing. */

import { withoutStatusTag } from './status-tag.ts';

type Texts = Readonly<Record<string, string>>;

/** Returns whether the `alertname` is only the name of an intake, so that it does not name the problem. */
export function isNamedAfterIntake({ alertname, intake }: Texts): boolean {
  return intake !== undefined && intake === alertname;
}

export function isPageByHand({ alertname }: Texts): boolean {
  return alertname === 'TocsinPage';
}

/** Returns the `alertname`. Returns the summary of a page by hand, and of an alert that is named after its intake. */
export function alertName(labels: Texts, annotations: Texts = {}): string | undefined {
  const isNameless = isNamedAfterIntake(labels) || isPageByHand(labels);
  return (isNameless && withoutStatusTag(annotations['summary'] ?? '')) || labels['alertname'];
}
