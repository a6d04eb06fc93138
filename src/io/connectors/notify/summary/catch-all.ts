/** Words why a catch-all gets the alerts of another team. */

import { oneLine } from '#base/lib/text/message-words.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { escalatingRoutesOf, isPersonIn, receiverOfKey } from '#fold/alerting/on-call/directory.ts';
import { isBeyondFirstRound } from '#fold/alerting/on-call/escalations.ts';
import { configOf, groupOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import { get } from '#state/store/table.ts';
import type { Summarized } from './sections.ts';

/**
 * Returns the reason, such as `payments has not answered`. It names the team of the first alert, or else the team's policy.
 * It is empty unless a step of a catch-all sends the message, and all firing alerts belong to other teams.
 */
export function catchAllReasonOf({
  notification: { firing, group, reason },
  state,
}: Summarized): string {
  if (reason !== 'escalation step' || !state) return '';
  const now = state();
  const [first = ''] = firing;
  const row = get(now.groups, group);
  const alert = get(now.alerts, first);
  if (!row || !alert || !firing.every((key) => get(now.alerts, key)?.isWithCatchAll)) return '';
  const { config } = configOf(now).command;
  const { yielding } = routingOf(config);
  const taker = escalatingRoutesOf(now, alert).find((node) => yielding.isTaker(node));
  if (taker === undefined || !yielding.isOtherwise(routeOfGroup(now, row))) return '';
  const { escalation: policy = '' } = taker.route;
  const team = oneLine(teamOf(now, 'escalations', policy) ?? policy);
  if (yielding.isChatTaker(taker)) return `the chat of ${team} could not be reached`;
  const { escalation, told = {} } = get(now.groups, groupOf(taker, alert.labels).key) ?? {};
  const wasPaged = Object.entries(told).some(
    ([key, got]) => isPersonIn(config, receiverOfKey(key)) && got.firing.includes(first),
  );
  return `${team} ${wasPaged || isBeyondFirstRound(now, escalation) ? 'has not answered' : 'could not be reached'}`;
}
