/** Names alerts in a confirmation as messages do, so that the user notices a slip such as `web-10` for `web-1`. */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { labelsFrom } from '#commands/labels.ts';

type Texts = Readonly<Record<string, string>>;

export function titleOf(labels: Texts, annotations: Texts = {}): string {
  return alertTitle(labelsFrom(Object.entries(labels)), annotations);
}
