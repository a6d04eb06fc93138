/**
 * Tells apart the kinds of Azure Monitor's alerts, as `kinds.ts` does for other senders.
 *
 * Each entry of the activity log is a fired alert with an id of its own, even an all-clear. So the entries of Service
 * Health are identified by their incident, and the entries of Resource Health by their resource.
 */

import { textOfHtml } from '#base/lib/text/html-text.ts';
import { fieldsOf, firstText, itemsOf, wordOf, type Fields } from './draft.ts';
import { placeBesides, placeValuesOf, withPlace, type Kind, type Message } from './kinds.ts';

/** Reads a body in the common alert schema. */
export function azureKind({ body, printed }: Message): Kind {
  const data = fieldsOf(body['data']);
  const essentials = fieldsOf(data['essentials']);
  const context = fieldsOf(data['alertContext']);
  const target = wordOf(itemsOf(essentials['alertTargetIDs'])[0]);
  const isResolved = printed('closed') === 'true';
  const health = kindOfHealth(context, target, isResolved);
  if (health !== undefined) return { ...health, formerId: printed('id') };
  // A budget has no rule.
  const rule =
    wordOf(essentials['alertRule']) === ''
      ? firstText(essentials['description'], printed('summary'))
      : printed('summary');
  const places = [
    ...itemsOf(context['Dimensions']).map((each) => fieldsOf(each)['value']),
    ...placeValuesOf(fieldsOf(context['labels'])),
  ];
  const what = firstText(
    fieldsOf(context['annotations'])['summary'],
    context['DetectionSummary'],
    operationOf(context),
  );
  const where = placeBesides(`${rule} ${what}`, places);
  return {
    summary: `${rule}${where && ` (${where})`}${what && `: ${what}`}`,
    // Tests and budgets use an id again.
    changed: isResolved ? '' : wordOf(essentials['firedDateTime']),
  };
}

/** Reads an entry of the activity log without the common alert schema. */
export function azureActivityKind({ body }: Message): Kind {
  const entry = fieldsOf(fieldsOf(fieldsOf(body['data'])['context'])['activityLog']);
  const target = firstText(
    entry['resourceId'],
    `/subscriptions/${wordOf(entry['subscriptionId'])}`,
  );
  const summary = withPlace(firstText(entry['description'], operationOf(entry)), nameOf(target));
  return kindOfHealth(entry, target, false) ?? { summary };
}

function operationOf({ operationName, status }: Fields): string {
  return operationName === undefined ? '' : `${wordOf(operationName)} ${wordOf(status)}`.trim();
}

/** Returns the last part of a resource's path. */
function nameOf(target: string): string {
  return target.slice(target.lastIndexOf('/') + 1);
}

/** The stages with which an incident or a maintenance of Service Health has ended. */
const ENDED_STAGES = ['resolved', 'complete', 'canceled'];
/** The tracking id of the test of an action group. That test has the status `Resolved`, but should page. */
const TEST_TRACKING_ID = 'TEST-TTT';

/** Returns undefined if the entry is neither about an incident of Service Health nor about a change of a resource's health. */
function kindOfHealth(entry: Fields, target: string, isAlertResolved: boolean): Kind | undefined {
  const properties = fieldsOf(entry['properties']);
  const text = (name: string): string => wordOf(properties[name]);
  const status = wordOf(entry['status']).toLowerCase();
  const isResolved = isAlertResolved || status === 'resolved';
  const title = text('title');
  const trackingId = text('trackingId');
  if (trackingId !== '') {
    const isTest = trackingId === TEST_TRACKING_ID;
    const where = placeBesides(title, [text('service'), text('region')]);
    return {
      id: `service-health/${trackingId}${target.toLowerCase()}`,
      summary: `${title || `Azure's incident ${trackingId}`}${where && ` (${where})`}`,
      description: textOfHtml(text('communication')),
      closed: !isTest && (isResolved || ENDED_STAGES.includes(text('stage').toLowerCase())),
      changed: isTest ? wordOf(entry['eventTimestamp']) : '',
      details: { trackingId, stage: text('stage') },
    };
  }
  const health = text('currentHealthStatus');
  const previous = text('previousHealthStatus');
  if (health === '' || target === '') return undefined;
  const isAvailable = health === 'Available';
  const summary = `${nameOf(target)} is ${health.toLowerCase()}${title && `: ${title}`}`;
  // A notice about a resource that was available all the time, as before a planned reboot, is an alert of its own.
  if (isAvailable && !isResolved && ['', 'Available'].includes(previous)) return { summary };
  return {
    id: `resource-health${target.toLowerCase()}`,
    summary,
    description: text('details'),
    severity: health === 'Unavailable' ? 'critical' : 'warning',
    closed: isAvailable || isAlertResolved,
    // The later entries of one outage have the status `Updated` or `In Progress`.
    changed: isAvailable || status === 'active' ? wordOf(entry['eventTimestamp']) : '',
    ...(previous !== 'Available' && { mayBeFall: true }),
  };
}
