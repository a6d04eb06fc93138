/**
 * Writes the lines of a history for the pages that a member has sent without a majority. The log has these pages later
 * than they were sent, so their lines are put into the finished history by their own times.
 */

import { integrationName } from '#service/queries/wording/names.ts';
import type { AlertingState } from '#state/state.ts';
import { lonePageSentence, type LonePageEvent } from '../timeline/events/lone-pages.ts';
import type { Line } from './story-lines.ts';

const KINDS = {
  delivered: 'notified',
  accepted: 'unconfirmed',
  unknown: 'no answer',
  retry: 'not reached',
  rejected: 'refused',
} as const;

export function loneLine(event: LonePageEvent, state: AlertingState | null): Line {
  const { index, integration, node, result, sentAt: at } = event;
  const text = lonePageSentence(event, state);
  const receiver = integrationName(integration, state);
  const position = { at, index, until: at, untilIndex: index, times: 1 };
  const content = { what: KINDS[result], text, key: text, receiver, sentAloneBy: node };
  return { ...position, ...content, latency: null, blocker: blockerOf(event, text) };
}

function blockerOf({ node, result, sentAt: at }: LonePageEvent, text: string): Line['blocker'] {
  if (result === 'delivered')
    return { kind: 'notified', at, detail: `by member ${node} without a majority` };
  if (result === 'accepted') return { kind: 'unconfirmed', at };
  return { kind: result === 'unknown' ? 'not known' : 'no leader', text };
}

/** Puts each line of `lone` before the first of `lines` that is later. The order of `lines` stays as it is. */
export function withLoneLines(lines: readonly Line[], lone: Iterable<Line>): readonly Line[] {
  const newestFirst = [...lone].sort((a, b) => a.at - b.at).reverse();
  const all: Line[] = [];
  for (const line of lines) {
    while ((newestFirst.at(-1)?.at ?? Infinity) < line.at) all.push(newestFirst.pop() as Line);
    all.push(line);
  }
  return all.concat(newestFirst.reverse());
}
