/** The dialog that ends an alert whose series have stopped reporting, by forgetting these series. */

import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { withAuthor } from '../../../components/account/author.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import { showError } from '../../../components/show-error.ts';
import { counted } from '../../../core/counted.ts';
import { call } from '../../../core/request.ts';

export function ForgetDialog({
  alert,
  onClose,
}: {
  readonly alert: AlertAnswer;
  readonly onClose: () => void;
}) {
  return (
    <Confirm
      title="Forget the series of this alert?"
      does="Forget series"
      onConfirm={() => withAuthor((author) => forget(alert, author))}
      onClose={onClose}
    >
      <p>
        Do this if the host has left for good. This alert ends, and so do other alerts on the same
        series. No check will miss the series any more. A series that reports again starts anew.
      </p>
    </Confirm>
  );
}

async function forget(alert: AlertAnswer, author: string): Promise<void> {
  try {
    const answer = await call('POST /series/forget', {
      body: {
        alert: alert.fingerprint,
        author,
      },
    });
    const { endedCount, series, warnings } = answer;
    const done = `Forgot ${series} series of ${titleOf(alert.labels, alert.annotations)}, and ended ${counted(endedCount, 'alert')}.`;
    showMessage([done, ...warnings.map((each) => `${each}.`)].join(' '));
  } catch (error) {
    showError(error);
  }
}
