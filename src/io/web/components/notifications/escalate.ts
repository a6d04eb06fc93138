/** Takes the next escalation step, or closes a page by hand, through the API, and shows the user the result. */

import type { EscalationAnswer } from '#service/api/acks.ts';
import { counted } from '../../core/counted.ts';
import { call } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { showMessage } from '../messages.tsx';
import { showError } from '../show-error.ts';
import { readTitle } from './read-title.ts';
import { sendFor, type Target } from './selection.ts';

/** True while a request is under way. Each request takes a step, so a double click must not send two. */
let isEscalating = false;

/** Takes the next escalation step of alerts, in the user's name. */
export function escalate(target: Target): void {
  withAuthor(async (author) => {
    if (isEscalating) return;
    isEscalating = true;
    try {
      const answers = await sendFor(target, (selection) =>
        call('POST /escalations/next', { body: { ...selection, author } }),
      );
      const rows = answers.flat();
      const covered = [...new Set(rows.flatMap(({ alerts = [] }) => alerts))];
      if (answers.length === 0)
        showMessage('Nothing to escalate: these alerts have changed or ended.');
      else
        showMessage(
          escalatedText(await readTitle(covered.length > 0 ? covered : target.alerts), rows),
        );
    } catch (error) {
      showError(error);
    } finally {
      setTimeout(() => (isEscalating = false), DOUBLE_CLICK_MS);
    }
  });
}

/** A fast server can answer between the two clicks of a double click. */
const DOUBLE_CLICK_MS = 1_000;

function escalatedText(subject: string, rows: readonly EscalationAnswer[]): string {
  const [only] = rows;
  if (only === undefined)
    return `The next step is requested for ${subject}. An alert that has just ended takes the step only if it fires again.`;
  if (rows.length > 1) return `Escalated ${subject} in ${counted(rows.length, 'group')}.`;
  const round = only.round > 1 ? `, round ${only.round}` : '';
  return `Escalated ${subject} to step ${only.step} of ${only.escalation}${round}.`;
}

export function closePage(fingerprint: string, to: string): void {
  withAuthor((author) =>
    call('POST /alerts/close', { body: { alerts: [fingerprint], author } }).then(
      () => showMessage(`The page to ${to} is closed.`),
      showError,
    ),
  );
}
