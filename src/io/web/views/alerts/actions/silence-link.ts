/** Builds the link to the form for a new silence that covers the given alerts. */

import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { filtersText } from '../../../core/filters.ts';
import { linkTo } from '../../../core/router.ts';
import { narrowMatchers } from './silence-matchers.ts';

/** Returns the link. Its matchers may also select other alerts; the form shows which. */
export function silenceLink(alerts: readonly AlertAnswer[]): string {
  return linkTo(['silences', 'new'], { filter: filtersText(narrowMatchers(alerts)) });
}
