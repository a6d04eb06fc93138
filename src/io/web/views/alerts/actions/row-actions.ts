/** What the keys and the main buttons of the list do with some rows. `scope` is the group or the incident that the rows stand for. */

import { knownAuthor } from '../../../components/account/author.tsx';
import { mayChange } from '../../../components/account/may-change.ts';
import { showMessage } from '../../../components/messages.tsx';
import { acknowledge, unacknowledge } from '../../../components/notifications/acknowledge.ts';
import type { Scope } from '../../../components/notifications/selection.ts';
import { notAckedBy } from '../list/needs.ts';
import type { Row } from '../list/rows.ts';
import { acksOf, actionFor, targetOf, unacked } from './acks.tsx';
import { openSilenceForm } from './silence-link.ts';

export const ROW_ACTIONS = {
  acknowledge(rows: readonly Row[], scope?: Scope): void {
    if (!mayChange()) return;
    const target = unacked(rows, scope);
    if (target.alerts.length > 0 || scope) acknowledge(target, actionFor(rows));
    else showMessage('Choose a firing alert that nobody has acknowledged.', { isProblem: true });
  },
  takeOver(rows: readonly Row[], scope?: Scope): void {
    acknowledge(targetOf(notAckedBy(rows, knownAuthor()), scope), 'take');
  },
  unacknowledge(rows: readonly Row[], scope?: Scope): void {
    const acks = acksOf(rows);
    if (acks.length > 0 && mayChange()) void unacknowledge(acks, scope);
  },
  silence(rows: readonly Row[], scope?: Scope): void {
    if (rows.length > 0) openSilenceForm(rows, scope);
  },
};
