/** Describes the events of the History view for a person, without the ids and counters that only tools need. */

import { failureReason } from '../../../../lib/text/failure-text.ts';
import { channelName } from '../../core/integrations.ts';
import { numberText } from '../../core/numbers.ts';
import { inPageZone, spanText } from '../../core/time.ts';
import { effectText } from '../definitions/intakes/words.ts';
import { acceptedText, contentOf, groupText, integrationSuffix } from './messages.ts';
import { summaryAsName, type HistoryEvent } from './repeats.ts';

/** Returns the name that an entry begins with: an alert, a receiver, a definition, or whoever acted. */
export function nameOf(event: HistoryEvent): string {
  const { integration, labels, name, subject, what } = event;
  if (what === 'intakeEvent') return subject;
  if (integration?.includes('/')) return integration.slice(0, integration.lastIndexOf('/'));
  return (
    summaryAsName(event) ??
    labels?.['alertname'] ??
    (what === 'definition' ? name : undefined) ??
    subject
  );
}

/** Returns the text that follows the name, for one event. */
export function textOf(event: HistoryEvent): string {
  const { cause, change = '', group, id, otherName, result, text, what } = event;
  // Drop the beginning of the text, because the entry already says what happened, and both names of a rename.
  if (what === 'definition')
    return text
      .slice((otherName === undefined ? change : `${change} by renaming ${otherName}`).length)
      .replace(/^[:,]? /, '')
      .replace(/^actor: /, 'by ');
  if (what === 'intakeEvent') {
    const { action = 'trigger', effect } = event;
    const did = effect ? effectText({ action, effect }) : `sent the event “${action}”`;
    return `${did} (ID ${id})`;
  }
  if (what === 'intakeRefusal') return `sent a request that Tocsin refused: ${event.reason}`;
  if (event.closedBy !== undefined) return `by ${event.closedBy.author}`;
  if (what === 'accepted') return acceptedText(event);
  if (what === 'replaced') {
    const why =
      cause === 'newer decision' ? 'the notification is no longer due' : text.split(': ')[1];
    return `will not get ${contentOf(event)}: ${why}${integrationSuffix(event)}`;
  }
  if (what === 'outcome') {
    if (result === 'delivered') return `got ${contentOf(event)}${integrationSuffix(event)}`;
    const verb = { rejected: 'refused', unknown: 'may have got' }[result ?? ''] ?? 'did not get';
    return `${verb} ${contentOf(event)} (${reasonOf(event)})${integrationSuffix(event)}`;
  }
  if (what === 'firing' && typeof event.value === 'number' && text.startsWith('value '))
    return `value ${numberText(event.value)}`;
  // The entry links to its alert or silence, so the text needs no id.
  let plain = text.replace(/ \[[0-9a-f]{16}\]$/, '');
  // The entry may already begin with the summary.
  const summary = summaryAsName(event);
  if (summary !== undefined) plain = plain.replace(`: ${JSON.stringify(summary)}`, '');
  // The entry already begins with the word.
  if (what === 'ack') plain = plain.replace(/^acknowledged /, '');
  if (what === 'override') plain = plain.replace(`, override ${id} by `, ', by ');
  // These events name their author, and the Cluster view has the address of the request.
  if (what === 'ack' || what === 'override' || what === 'page')
    plain = plain.replace(/, actor: address \S+?(?=: |$)/, '');
  if (id !== undefined)
    plain = plain
      .replace(`, silence ${id}`, '')
      .replace(`silence ${id}: `, '')
      .replace(` ${id}`, '');
  if (group !== undefined)
    plain = plain.replace(group.replace(/^\d+ /, ''), () => groupText(group));
  return inPageZone(plain);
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
