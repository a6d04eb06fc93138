/** Tells what people changed before an incident, whichever alerts that concerns. So a deploy that a silence marks gets a line. */

import { counted } from '#base/lib/text/counted.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { textsOfEvent, type TimelineEvent } from '../timeline/timeline-event.ts';
import type { Lines } from './lines.ts';

/** The most changes with a line, so that they do not crowd out the incident. The newest changes are kept. */
const CHANGES_MAX = 10;
/** The most characters of one change. */
const TEXT_MAX = 300;

/** Whether an event creates or edits a silence, or changes a definition or the configuration. */
export function isChange(event: TimelineEvent): boolean {
  if (event.what === 'config') return (event.changes ?? []).length > 0;
  return event.what === 'definition' || event.what === 'silence';
}

/** `changes` is oldest first. */
export function tellChanges(changes: readonly TimelineEvent[], lines: Lines): void {
  const tell = (at: number, text: string): unknown =>
    lines.add(
      { at, what: 'before' },
      { kind: `${at} ${text}`, merging: 'burst', text: () => text },
    );
  const more = changes.length - CHANGES_MAX;
  if (more > 0)
    tell(
      changes[0]?.at ?? 0,
      `${counted(more, 'earlier change is', 'earlier changes are')} left out here`,
    );
  for (const event of changes.slice(-CHANGES_MAX)) {
    const { label, shortText, subject } = textsOfEvent(event);
    const lead =
      event.what === 'config' ? 'the configuration was reloaded' : `${subject} was ${label}`;
    const sentence = event.what === 'silence' ? shortText : `${lead}: ${shortText}`;
    tell(event.at, `before the incident, ${oneLine(sentence, TEXT_MAX)}`);
  }
}
