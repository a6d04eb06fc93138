/** The dialog that asks before a person closes alerts of intakes or pages by hand, and the request that closes them. */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { counted } from '../../core/counted.ts';
import { closing, type Closing } from '../../core/dialogs.ts';
import { call } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { Confirm } from '../confirm.tsx';
import { showMessage } from '../messages.tsx';
import { showError } from '../show-error.ts';
import { titleOf } from './alert-title.ts';
import { sendFor } from './selection.ts';

/** The most alerts that the dialog names. More would push its buttons off a phone. */
const NAMED_MAX = 3;
/** The most characters that the dialog shows of one name. A summary may have a thousand. */
const NAME_LENGTH_MAX = 160;

function nameOf({ annotations, labels }: AlertAnswer): string {
  const name = titleOf(labels, annotations);
  return name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX).toWellFormed()}…` : name;
}

export function CloseDialog({ alerts, scope }: Closing) {
  const isOne = alerts.length === 1;
  const names = [...new Set(alerts.map(nameOf))];
  return (
    <Confirm
      title={isOne ? 'Close this alert?' : `Close ${counted(alerts.length, 'alert')}?`}
      does={isOne ? 'Close alert' : `Close ${counted(alerts.length, 'alert')}`}
      onConfirm={() => withAuthor((author) => close({ alerts, scope }, author))}
      onClose={() => (closing.value = null)}
    >
      <div class="travel">
        <ul>
          {names.slice(0, NAMED_MAX).map((name) => (
            <li key={name}>
              <strong>
                <bdi>{name}</bdi>
              </strong>
            </li>
          ))}
          {names.length > NAMED_MAX && <li>and others</li>}
        </ul>
        <p>
          {scope &&
            `This also closes the alerts that have just joined this ${scope.group ? 'group' : 'incident'}. `}
          A closed alert ends for everybody, and its escalation stops.
          {!alerts.every(({ labels }) => isPageByHand(labels)) &&
            ' The tool that sent it is not told. If the tool reports the problem again, the alert opens again.'}
        </p>
      </div>
    </Confirm>
  );
}

async function close({ alerts: all, scope }: Closing, author: string): Promise<void> {
  try {
    const alerts = all.map(({ fingerprint }) => fingerprint);
    const answers = await sendFor({ alerts, scope }, (selection) =>
      call('POST /alerts/close', { body: { ...selection, author } }),
    );
    if (answers.length === 0) return showMessage('Nothing to close: no such alert fires any more.');
    const closed = answers.flatMap((answer) => answer.closed);
    const left = answers.reduce((sum, answer) => sum + answer.notClosedCount, 0);
    const rest =
      left === 0
        ? ''
        : ` ${counted(left, 'alert')} did not come through an intake, and cannot be closed.`;
    const only =
      closed.length === 1 ? all.find(({ fingerprint }) => fingerprint === closed[0]) : undefined;
    showMessage(
      `${author} has closed ${only ? nameOf(only) : counted(closed.length, 'alert')}.${rest}`,
      {
        isProblem: left > 0,
      },
    );
  } catch (error) {
    showError(error);
  }
}
