/** Adds and removes acknowledgements through the API, and shows the user the result. */

import type { AckAnswer, AckRequest } from '#service/api/acks.ts';
import { namesText } from '../../core/names.ts';
import { call, RequestError } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { showMessage } from '../messages.tsx';
import { showError } from '../show-error.ts';
import { readTitle } from './read-title.ts';

/** The maximum number of fingerprints that the server accepts in one request. */
const NAMED_MAX = 10_000;

type Terms = Omit<AckRequest, 'alerts' | 'filter' | 'take'>;

/**
 * What a request does: it adds new acknowledgements, edits the user's own acknowledgement, replaces held
 * acknowledgements, or takes over from somebody else. Only `add` offers Undo. In the other cases, removing the
 * acknowledgement would not restore the former one, but would page somebody.
 */
export type AckAction = 'add' | 'edit' | 'replace' | 'take';

/** Acknowledges alerts in the user's name. Without a duration in `terms`, the server's default applies. */
export function acknowledge(
  alerts: readonly string[],
  action: AckAction = 'add',
  terms: Terms = {},
): void {
  withAuthor((author) => postAcks(alerts, { ...terms, author }, action).catch(showError));
}

/** Acknowledges alerts and shows the result. Rejects with a `RequestError`. */
export async function postAcks(
  alerts: readonly string[],
  terms: Terms,
  action: AckAction,
): Promise<void> {
  const acks: AckAnswer[] = [];
  for (let at = 0; at < alerts.length; at += NAMED_MAX) {
    const body = {
      ...terms,
      ...(action === 'take' && { take: true }),
      alerts: alerts.slice(at, at + NAMED_MAX),
    };
    const answer = await call('POST /acks', { body }).catch(ignoreIfGone);
    acks.push(...(answer ?? []));
  }
  const own = acks.filter(({ author }) => author === terms.author);
  const others = acks.filter(({ author }) => author !== terms.author);
  if (acks.length === 0) {
    showMessage(`Nothing to acknowledge: ${alerts.length === 1 ? 'it has' : 'they have'} ended.`);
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
): Promise<void> {
  const ended: AckAnswer[] = [];
  try {
    for (const acknowledgedBy of new Set(acks.map(({ author }) => author))) {
      const left = acks.flatMap((ack) => (ack.author === acknowledgedBy ? ack.fingerprint : []));
      while (left.length > 0) {
        const body = { acknowledgedBy, alerts: left.splice(0, NAMED_MAX) };
        ended.push(...(await call('POST /acks/withdraw', { body })));
      }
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

/** Ignores the 404 for an alert that has resolved while the user was looking at it. */
function ignoreIfGone(error: unknown): null {
  if (error instanceof RequestError && error.parts.code === 'not-firing') return null;
  throw error;
}
