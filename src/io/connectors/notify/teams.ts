/**
 * Code shared by the two Microsoft Teams integrations: fitting a card into the size limit, and classifying responses.
 */

import {
  CONNECTOR_REMEDY,
  CONNECTORS_ENDED,
  isConnectorHost,
} from '#base/lib/net/teams-connectors.ts';
import { fits } from '#base/lib/text/truncate.ts';
import { cutTitle } from './fitted-fields.ts';
import { goJson } from './go-json.ts';
import {
  classifyByStatus,
  jsonMessage,
  type HttpAnswer,
  type HttpMessage,
  type ResponseOutcome,
  type ResultKind,
} from './http-integration.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { shrinkIfTooLarge } from './smaller-message.ts';
import { cutMessage } from './text-limits.ts';

/**
 * The request sizes to try in turn, in bytes. Teams allows 28,672 bytes for its internal form of a card, which has been
 * seen to be 18 % larger than the request. A workflow responds with 202 and then silently drops a larger card.
 */
const SIZES = [24_000, 12_000, 6_000] as const;

/** Maximum length of a title or summary in a card that is too large. */
const HEADING_MAX = 1_000;

export interface CardTexts {
  readonly title: string;
  readonly summary: string;
  readonly text: string;
}

export function teamsMessage(
  texts: NotificationTexts,
  whole: CardTexts,
  cardOf: (parts: CardTexts) => object,
): HttpMessage {
  const fitted = (max: number): CardTexts => {
    const textLimitFor = (parts: CardTexts) => ({
      max: max - sizeOfJson(goJson(cardOf({ ...parts, text: '' }))),
      size: sizeOfText,
    });
    if (fits(whole.text, textLimitFor(whole))) return whole;
    const heading = { max: HEADING_MAX, size: sizeOfText };
    const title = cutTitle(texts, 'title', whole.title, heading);
    const summary = cutTitle(texts, 'summary', whole.summary, heading);
    const text = cutMessage(texts, 'text', whole.text, textLimitFor({ title, summary, text: '' }));
    return { title, summary, text };
  };
  return shrinkIfTooLarge(
    SIZES,
    (max) => jsonMessage(cardOf(fitted(max))),
    (answer) => statusOf(answer) === 413,
  );
}

/** Measures JSON as if it were escaped once more on its way, so that quotes and backslashes count twice. */
function sizeOfJson(json: string): number {
  return Buffer.byteLength(JSON.stringify(json));
}

function sizeOfText(text: string): number {
  return sizeOfJson(goJson(text)) - sizeOfJson(goJson(''));
}

const PRECONDITION_FAILED = 412;

export function classifyTeams(answer: HttpAnswer): ResultKind | ResponseOutcome {
  const status = statusOf(answer);
  // Microsoft asks clients to retry after a 412 too.
  const result = status === PRECONDITION_FAILED ? 'retry' : classifyByStatus({ ...answer, status });
  // A working connector confirms a message with the body `1`. Without that body, status 200 proves no delivery.
  if (!isConnectorHost(answer.hostname) || (result === 'delivered' && answer.body.trim() === '1'))
    return result;
  const quoted = answer.detail === '' ? '' : ` (Teams answered: ${answer.detail})`;
  return {
    result: result === 'delivered' ? 'rejected' : result,
    detail: `${CONNECTORS_ENDED}. To fix it, ${CONNECTOR_REMEDY}${quoted}`,
  };
}

/**
 * Returns the effective status of a response. A connector responds with 200 even on failure, and reports the real
 * result in the body.
 */
function statusOf({ status, body }: HttpAnswer): number {
  // Do not search a JSON body for error messages. A relay may echo the card, whose alerts could contain the same words.
  if (status >= 300 || body.trimStart().startsWith('{')) return status;
  const inner = /returned HTTP error ([45]\d\d)/.exec(body)?.[1];
  if (inner !== undefined) return Number(inner);
  if (body.includes('Webhook message delivery failed')) return 502;
  return /Summary or Text is required|Invalid webhook URL/.test(body) ? 400 : status;
}
