/** What the connectors and the workflows of Microsoft Teams share: the size of a card, and the answers. */

import { goJson } from './go-json.ts';
import {
  judgeByStatus,
  type HttpAnswer,
  type HttpMessage,
  type Verdict,
} from './http-integration.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { smallerIfRefused } from './smaller-message.ts';
import { cutTitle } from './fitted-fields.ts';
import { cutMessage, fits } from './text-limits.ts';

/**
 * Bytes of a request, and what is tried after a refusal. Teams takes 28,672 bytes of what it makes
 * of a card, which has been seen to be 18 % larger, and a workflow drops a larger one after its 202.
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
    const room = (parts: CardTexts) => ({
      max: max - sizeOfJson(goJson(cardOf({ ...parts, text: '' }))),
      size: sizeOfText,
    });
    if (fits(whole.text, room(whole))) return whole;
    const heading = { max: HEADING_MAX, size: sizeOfText };
    const title = cutTitle(texts, 'title', whole.title, heading);
    const summary = cutTitle(texts, 'summary', whole.summary, heading);
    const text = cutMessage(texts, 'text', whole.text, room({ title, summary, text: '' }));
    return { title, summary, text };
  };
  return smallerIfRefused(
    SIZES,
    (max) => ({
      headers: { 'content-type': 'application/json' },
      body: Buffer.from(goJson(cardOf(fitted(max)))),
    }),
    (answer) => statusOf(answer) === 413,
  );
}

/** Quotes and backslashes count twice, for a card that is escaped again on its way. */
function sizeOfJson(json: string): number {
  return Buffer.byteLength(JSON.stringify(json));
}

function sizeOfText(text: string): number {
  return sizeOfJson(goJson(text)) - sizeOfJson(goJson(''));
}

const PRECONDITION_FAILED = 412;

export function judgeTeams(answer: HttpAnswer): Verdict {
  const status = statusOf(answer);
  // Microsoft asks for another attempt after this one, too.
  return status === PRECONDITION_FAILED ? 'retry' : judgeByStatus({ ...answer, status });
}

/** A connector answers 200 and tells in the text what happened. */
function statusOf({ status, body }: HttpAnswer): number {
  // A relay may echo the card, with whatever the alerts say.
  if (status >= 300 || body.trimStart().startsWith('{')) return status;
  const inner = /returned HTTP error ([45]\d\d)/.exec(body)?.[1];
  if (inner !== undefined) return Number(inner);
  if (body.includes('Webhook message delivery failed')) return 502;
  return /Summary or Text is required|Invalid webhook URL/.test(body) ? 400 : status;
}
