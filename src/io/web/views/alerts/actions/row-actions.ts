/** What the keys and the main buttons of the list do with some rows. */

import { knownAuthor } from '../../../components/account/author.tsx';
import { mayChange } from '../../../components/account/may-change.ts';
import { showMessage } from '../../../components/messages.tsx';
import { acknowledge, unacknowledge } from '../../../components/notifications/acknowledge.ts';
import { go } from '../../../core/router.ts';
import { ofColleagues } from '../list/needs.ts';
import type { Row } from '../list/rows.ts';
import { acksOf, actionFor, unacked } from './acks.tsx';
import { silenceLink } from './silence-link.ts';

export const ROW_ACTIONS = {
  acknowledge(rows: readonly Row[]): void {
    if (!mayChange()) return;
    const alerts = unacked(rows);
    if (alerts.length > 0) acknowledge(alerts, actionFor(rows));
    else showMessage('Choose a firing alert that nobody has acknowledged.', { isProblem: true });
  },
  takeOver(rows: readonly Row[]): void {
    acknowledge(ofColleagues(rows, knownAuthor()), 'take');
  },
  unacknowledge(rows: readonly Row[]): void {
    const acks = acksOf(rows);
    if (acks.length > 0 && mayChange()) void unacknowledge(acks);
  },
  silence(rows: readonly Row[]): void {
    if (rows.length > 0) go(silenceLink(rows.map(({ alert }) => alert)));
  },
};
