/** Decides, on the leader, who gets the quiet message that announces newly held alerts. */

import { integrationKey } from '#commands/config/config.ts';
import { COVERED, type Verdict } from '#commands/notifications/decisions.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { hasMissedTick, STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import { quietIntegrations } from '#fold/alerting/notifications/notices.ts';
import { alertsKnownTo } from '#fold/alerting/on-call/announced.ts';
import { escalatesIn, policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import { endingHolds, likenessKey, likenessOf } from '#fold/alerting/on-call/held-alerts.ts';
import type { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { targetsOf } from '#fold/alerting/on-call/step-targets.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { VerdictInput } from './escalation-verdicts.ts';

interface HoldInput extends VerdictInput {
  readonly onCall: OnCallNow;
}

/**
 * Adds the announcements to the `others` of a tick. An announcement also lists resolved alerts, so it takes the place of
 * a resolution. An integration that is paged in this decision needs no announcement, because the page lists all alerts.
 */
export function* addHoldVerdicts(
  others: readonly Verdict[],
  input: HoldInput,
): Interruptible<readonly Verdict[]> {
  const { alerts, group, state } = input;
  const policy = policyOfGroup(state, group);
  if (policy === undefined) return others;
  const ending = new Set(
    endingHolds(state, group, (each) => get(state.acks, each)).map(likenessKey),
  );
  const heldByAuthor = new Map<string, string[]>();
  for (const fingerprint of alerts.triggering) {
    yield;
    const ack = get(state.acks, fingerprint);
    const alert = get(state.alerts, fingerprint);
    if (ack?.isHeld !== true || alert === undefined || !escalatesIn(alert, group)) continue;
    // This alert pages right after the tick. An announcement would promise that it does not.
    if (ending.size > 0 && ending.has(likenessKey(likenessOf(state, alert)))) continue;
    if (heldByAuthor.get(ack.author)?.push(fingerprint) === undefined)
      heldByAuthor.set(ack.author, [fingerprint]);
  }
  const announced = new Set(group.ackHolds?.flatMap((hold) => hold.announced));
  const verdicts = new Map(others.map((verdict) => [verdict.integration, verdict]));
  for (const [author, held] of heldByAuthor) {
    const hasNews = held.some((each) => !announced.has(each));
    for (const key of integrationsToTell(input, policy, author)) {
      yield;
      const owed = get(state.notifications, group.owed[key] ?? '');
      const known = new Set(hasMissedTick(group, key) ? alertsKnownTo(group, key) : held);
      const isDue = hasNews || owed?.reason === COVERED || held.some((each) => !known.has(each));
      if (!isDue || isPage(verdicts.get(key))) continue;
      const notify = owed?.status !== 'trying';
      verdicts.set(key, { integration: key, notify, reason: notify ? COVERED : STILL_SENDING });
    }
  }
  return [...verdicts.values()];
}

function isPage(verdict: Verdict | undefined): boolean {
  return (
    verdict?.notify === true &&
    verdict.reason !== 'some alerts resolved' &&
    verdict.reason !== 'all alerts resolved'
  );
}

/**
 * Returns the keys of the author's quiet integrations, if a step names the author now. Otherwise returns the quiet
 * integrations of the first step that has any. A person who has come on call in step 1 since the hold began is told
 * too, because that person is paged when the hold ends. The route's receiver is left out: it is notified as always.
 */
function integrationsToTell(
  input: HoldInput,
  policy: EscalationPolicy,
  author: string,
): readonly string[] {
  const bySteps = policy.steps.map((_, i) =>
    targetsOf(input, policy, i + 1).flatMap(([{ integrations, name }]) =>
      quietIntegrations(integrations)
        .filter((each) => input.integrationTypes.has(each.type))
        .map((each) => ({ name, key: integrationKey(name, each) })),
    ),
  );
  const own = bySteps.flat().filter(({ name }) => name === author);
  const told = [own, ...bySteps].find((each) => each.length > 0) ?? [];
  const { ackHolds = [], receiver } = input.group;
  const since = Math.min(
    ...ackHolds.filter((each) => each.author === author).map((each) => each.since),
  );
  const former = since === Infinity ? input : { ...input, onCall: input.onCall.at(since) };
  const formerNames = new Set(targetsOf(former, policy, 1).map(([{ name }]) => name));
  const newcomers = (bySteps[0] ?? []).filter(({ name }) => !formerNames.has(name));
  const keys = [...told, ...newcomers]
    .filter(({ name }) => name !== receiver)
    .map(({ key }) => key);
  return [...new Set(keys)];
}
