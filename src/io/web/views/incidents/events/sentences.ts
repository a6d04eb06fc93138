/** Describes the events of the tab Events for a person, with the channels, numbers and times in the form that the page uses. */

import { numberText } from '#base/lib/graph/numbers.ts';
import { failureReason } from '#base/lib/text/failure-text.ts';
import { channelName } from '../../../core/integrations.ts';
import { inPageZone, spanText } from '../../../core/time.ts';
import { alertNameOf, isOfPage, ownTimeText, type HistoryEvent, type Repeats } from './repeats.ts';

/** Returns the name that an entry begins with: an alert, a receiver or a definition. */
export function nameOf(event: HistoryEvent): string {
  const { integration, name, subject, what } = event;
  if (what === 'intakeEvent') return subject;
  // The sentences of these events begin with whoever acted.
  if (what === 'silence' || what === 'expired') return 'Silence';
  if (what === 'admin')
    return /invit|password|role|account|token/i.test(event.action ?? '') ? 'Access' : 'Cluster';
  if (integration?.includes('/')) return integration.slice(0, integration.lastIndexOf('/'));
  return alertNameOf(event) ?? (what === 'definition' ? name : undefined) ?? subject;
}

/** Returns the text that follows the name, for one event. */
export function textOf(event: HistoryEvent): string {
  const { integration = '', shortText, value, what } = event;
  if (what === 'firing' && typeof value === 'number' && event.replaces === undefined)
    return `value ${numberText(value)}`;
  if (event.notification === undefined) return inPageZone(shortText);
  const channel = channelName(integration);
  return channel === '' ? shortText : `${shortText} · ${channel}`;
}

/**
 * Returns the text for an entry whose newest event is `event`. For a failed attempt it says how long the integration had
 * been failing by then. `isOver` says that the integration has delivered since.
 */
export function headlineOf(event: HistoryEvent, isOver: boolean): string {
  const ms = Date.parse(event.at ?? '') - Date.parse(event.failingSince ?? '');
  if (event.result !== 'retry' || !(ms >= 1_000)) return textOf(event);
  const [is, failed] = isOver ? ['was', 'failed'] : ['is', 'has failed'];
  const channel = channelName(event.integration ?? '') || 'a channel';
  return `${is} not reached by ${channel}, which ${failed} for ${spanText(ms)} (${reasonOf(event)})`;
}

/** Sums up the entry of a page by hand: its newest event, its text, and what people did. Returns null for any other entry. */
export function pageOf(
  repeats: Repeats,
): { readonly event: HistoryEvent; readonly name: string; readonly headline: string } | null {
  const own = repeats.filter(isOfPage);
  const [opened, answer, end] = [['page'], ['ack', 'reassigned'], ['close', 'resolved']].map(
    (kinds) => own.find(({ what }) => kinds.includes(what)),
  );
  const event = end ?? own.find(({ what }) => what !== 'firing') ?? own[0];
  if (event === undefined) return null;
  const summary =
    opened?.summary ?? own.find(({ what }) => what === 'firing')?.annotations?.['summary'];
  const sentences = [...new Set([opened, answer, event])].map(
    (each) => each && textOf(each) + inPageZone(ownTimeText(each, repeats)),
  );
  return {
    event,
    name: summary || `A page to ${event.labels?.['to']}`,
    headline: sentences.filter(Boolean).join('; '),
  };
}

/** Returns the failed attempts after which their integration has delivered again. `events` is ordered newest first. */
export function endedFailures(events: readonly HistoryEvent[]): ReadonlySet<HistoryEvent> {
  const recovered = new Set<string>();
  return new Set(
    events.filter(({ result, subject }) => {
      if (result === 'delivered') recovered.add(subject);
      return result === 'retry' && recovered.has(subject);
    }),
  );
}

function reasonOf({ detail = '', result = '', status = 0 }: HistoryEvent): string {
  return failureReason(`${result}${status === 0 ? '' : ` ${status}`}${detail && `: ${detail}`}`);
}
