/** Adds and removes acknowledgements through the API, and shows the user the result. */

import type { AckAnswer, AckRequest } from '#service/api/acks.ts';
import type { AlertSelection } from '#service/api/selection.ts';
import { namesText } from '../../core/names.ts';
import { call } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { showMessage } from '../messages.tsx';
import { showError } from '../show-error.ts';
import { readTitle } from './read-title.ts';
import { narrowed, sendFor, type Scope, type Target } from './selection.ts';

type Terms = Omit<AckRequest, keyof AlertSelection | 'take'>;

/**
 * What a request does: it adds new acknowledgements, edits the user's own acknowledgement, replaces held
 * acknowledgements, or takes over from somebody else. Only `add` offers Undo. In the other cases, removing the
 * acknowledgement would not restore the former one, but would page somebody.
 */
export type AckAction = 'add' | 'edit' | 'replace' | 'take';

/** Acknowledges alerts in the user's name. Without a duration in `terms`, the server's default applies. */
export function acknowledge(target: Target, action: AckAction = 'add', terms: Terms = {}): void {
  withAuthor((author) => postAcks(target, { ...terms, author }, action).catch(showError));
}

/** Acknowledges alerts and shows the result. Rejects with a `RequestError`. */
export async function postAcks(
  { alerts, scope }: Target,
  terms: Terms,
  action: AckAction,
): Promise<void> {
  // The user's earlier acknowledgements keep their comments and their ends.
  const rest = narrowed(scope, { name: '@acked', operator: '!=', value: terms.author ?? '' });
  const take = action === 'take' || undefined;
  const answers = await sendFor({ alerts, scope: rest }, (selection) =>
    call('POST /acks', { body: { ...terms, ...selection, take } }),
  );
  const acks = answers.flat();
  const own = acks.filter(({ author }) => author === terms.author);
  const others = acks.filter(({ author }) => author !== terms.author);
  if (acks.length === 0) {
    const why = alerts.length === 1 ? 'it has ended' : 'they have ended';
    showMessage(`Nothing to acknowledge: ${scope ? 'none of these alerts is still open' : why}.`);
  }
  if (others.length > 0) {
    const names = [...new Set(others.map(({ author }) => author))];
    const who = namesText(names, 3);
    const has = names.length === 1 ? 'has' : 'have';
    showMessage(`Somebody else was first: ${who} ${has} ${await titleOfAcks(others)}.`, {
      isProblem: true,
    });
  }
  if (own.length === 0) return;
  const title = await titleOfAcks(own);
  if (action === 'edit') showMessage(`The acknowledgement of ${title} is changed.`);
  else if (action === 'take') showMessage(`Took over ${title} as ${terms.author}.`);
  else
    showMessage(`Acknowledged ${title} as ${terms.author}.`, {
      ...(action === 'add' && { undo: () => unacknowledge(own) }),
    });
}

/** Ends acknowledgements. An alert that somebody else has taken over in the meantime stays acknowledged. */
export async function unacknowledge(
  acks: readonly Pick<AckAnswer, 'author' | 'fingerprint'>[],
  scope?: Scope,
): Promise<void> {
  let ended: AckAnswer[] = [];
  try {
    for (const acknowledgedBy of new Set(acks.map(({ author }) => author))) {
      const alerts = acks.flatMap((ack) => (ack.author === acknowledgedBy ? ack.fingerprint : []));
      const answers = await sendFor({ alerts, scope }, (selection) =>
        call('POST /acks/withdraw', { body: { ...selection, acknowledgedBy } }),
      );
      ended = ended.concat(...answers);
    }
    if (ended.length > 0) showMessage(`No longer acknowledged: ${await titleOfAcks(ended)}.`);
    else showMessage('The acknowledgement has already ended, or somebody has taken over.');
  } catch (error) {
    showError(error);
  }
}

function titleOfAcks(acks: readonly AckAnswer[]): Promise<string> {
  return readTitle(acks.map(({ fingerprint }) => fingerprint));
}
