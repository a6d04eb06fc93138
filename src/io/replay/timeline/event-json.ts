/** Converts a timeline event to JSON. All tools and the HTTP API use this form. */

import { timeText } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { fingerprint } from '#commands/labels.ts';
import { labelsObject } from '#views/views.ts';
import type { TimelineEvent } from './timeline-event.ts';

/**
 * Returns the JSON of an event. Times become RFC 3339 strings, or null if they are not set. Labels become an object,
 * and their fingerprint is added. The templates in annotations are rendered.
 */
export function eventJson(event: TimelineEvent): object {
  const json = Object.create(null) as Record<string, unknown>;
  for (const [name, value] of Object.entries(event) as readonly (readonly [string, unknown])[]) {
    const isTime = typeof value === 'number' && (name === 'at' || name.endsWith('At'));
    json[name] = isTime ? (value === 0 ? null : timeText(value)) : value;
  }
  if (!('labels' in event)) return json;
  return {
    ...json,
    fingerprint: 'fingerprint' in event ? event.fingerprint : fingerprint(event.labels),
    labels: labelsObject(event.labels),
    ...(event.what === 'firing' && { annotations: alertTexts(event) }),
    ...(event.what === 'resolved' &&
      event.annotations && { annotations: labelsObject(event.annotations) }),
  };
}
