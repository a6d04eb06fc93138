/** An event of the timeline as JSON, the same from every tool and over HTTP. */

import { fingerprint } from '../../../commands/labels.ts';
import { labelsObject } from '../../../projections/views.ts';
import { alertTexts } from '../../template/alert-texts.ts';
import { timeText } from '../../lib/time/time-text.ts';
import type { TimelineEvent } from './timeline-event.ts';

/**
 * Times are RFC 3339, null where one is not set; labels are an object and have their fingerprint;
 * annotations are the rendered texts.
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
