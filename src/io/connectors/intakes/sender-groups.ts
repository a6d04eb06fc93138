/**
 * Reads the members of a group that Alertmanager or Grafana sends as one event, in PagerDuty's or Opsgenie's format. The
 * whole group has one id, so only its members tell a new problem from a repeat.
 */

import { firingMembersOf } from '#base/lib/text/alertmanager-group.ts';
import { GROUP_MEMBERS_MAX } from '#commands/input/intakes.ts';
import { fingerprint } from '#commands/labels.ts';
import { withoutMeasurements } from '#fold/alerting/alerts/same-problem.ts';
import { firstText, textOf, type Draft } from './draft.ts';
import { jsonText } from './json.ts';
import { INTAKE_LIMITS } from './limits.ts';

/** The most alerts that are read from a list, because an event is translated without a pause. A longer list counts as incomplete. */
const LISTED_MAX = 2 * GROUP_MEMBERS_MAX;

/** Returns a trigger with the number and the members of its group. Any other trigger is returned as it is. */
export function withGroupMembers(draft: Draft): Draft {
  const { description = '', details = {}, summary = '' } = draft;
  const { groupList } = INTAKE_LIMITS;
  const firing = details['firing'] ?? description;
  const whole = typeof firing === 'string' ? firing : jsonText(firing, groupList);
  const list = whole.slice(0, groupList);
  const listed = firingMembersOf(list, LISTED_MAX).map(({ labels }) => fingerprint(labels));
  const count = Number(firstText(details['num_firing'], /^\[FIRING:(\d+)/.exec(summary)?.[1]));
  const hasCount = Number.isInteger(count) && count > 0;
  if (!hasCount && listed.length === 0) return draft;
  const members = [...new Set(listed)].sort();
  const isCut = whole.length > groupList || listed.length === LISTED_MAX;
  const isComplete = !isCut && members.length === (hasCount ? count : listed.length);
  const counted = hasCount ? { ...draft, firingCount: count } : draft;
  // A complete list is the only evidence that no member is new. Without it, one hash of the texts stands for the
  // members, so that any change of the texts pages, apart from a change of a measurement.
  if (!isComplete) {
    const texts = [summary.slice(0, groupList), list, textOf(details)];
    return { ...counted, members: [fingerprint(texts.map(withoutMeasurements))] };
  }
  return {
    ...counted,
    members: members.length > GROUP_MEMBERS_MAX ? [fingerprint(members)] : members,
  };
}
