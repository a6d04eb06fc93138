/** The dialog that asks before a person closes alerts of intakes or pages by hand, and the request that closes them. */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { counted } from '../../core/counted.ts';
import { closing } from '../../core/dialogs.ts';
import { call } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { Confirm } from '../confirm.tsx';
import { showMessage } from '../messages.tsx';
import { showError } from '../show-error.ts';
import { titleOf } from './alert-title.ts';

/** The most alerts that the dialog names. More would push its buttons off a phone. */
const NAMED_MAX = 3;
/** The most characters that the dialog shows of one name. A summary may have a thousand. */
const NAME_LENGTH_MAX = 160;
/** The most fingerprints that one request names. The server accepts no more. */
const BATCH_MAX = 10_000;

function nameOf({ annotations, labels }: AlertAnswer): string {
  const name = titleOf(labels, annotations);
  return name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX).toWellFormed()}…` : name;
}

export function CloseDialog({ alerts }: { readonly alerts: readonly AlertAnswer[] }) {
  const isOne = alerts.length === 1;
  const names = [...new Set(alerts.map(nameOf))];
  return (
    <Confirm
      title={isOne ? 'Close this alert?' : `Close ${counted(alerts.length, 'alert')}?`}
      does={isOne ? 'Close alert' : `Close ${counted(alerts.length, 'alert')}`}
      onConfirm={() => withAuthor((author) => close(alerts, author))}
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
          A closed alert ends for everybody, and its escalation stops.
          {!alerts.every(({ labels }) => isPageByHand(labels)) &&
            ' The tool that sent it is not told. If the tool reports the problem again, the alert opens again.'}
        </p>
      </div>
    </Confirm>
  );
}

async function close(all: readonly AlertAnswer[], author: string): Promise<void> {
  let closed = 0;
  let left = 0;
  try {
    for (let from = 0; from < all.length; from += BATCH_MAX) {
      const alerts = all.slice(from, from + BATCH_MAX).map(({ fingerprint }) => fingerprint);
      const answer = await call('POST /alerts/close', { body: { alerts, author } });
      closed += answer.closed.length;
      left += answer.notClosedCount ?? 0;
    }
    const rest =
      left === 0
        ? ''
        : ` ${counted(left, 'alert')} did not come through an intake, and cannot be closed.`;
    const only = all.length === 1 && closed === 1 ? all[0] : undefined;
    showMessage(`${author} has closed ${only ? nameOf(only) : counted(closed, 'alert')}.${rest}`, {
      isProblem: left > 0,
    });
  } catch (error) {
    showError(error);
  }
}
