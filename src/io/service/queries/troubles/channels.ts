/** Finds the channels that fail, that cannot work, or over which no answer can arrive. */

import { connectorWarning } from '#base/lib/net/teams-connectors.ts';
import { counted } from '#base/lib/text/counted.ts';
import { listText, sentence } from '#base/lib/text/message-words.ts';
import { causesOf } from '#base/lib/text/shared-causes.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { integrationKey } from '#commands/config/config.ts';
import { downConnections } from '#fold/alerting/answers/connections.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import { listenedMs } from '#fold/sources/troubles/heard-sources.ts';
import { textSetting } from '#state/config/settings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { FAILURES_ALERT_NAME } from '#state/tables/failures.ts';
import { unreachableIn } from '../notifications/unreachable.ts';
import { withOthers, type Finding, type Scene } from './finding.ts';

const FAILING_MS = 5 * MINUTE_MS;
const KIND = 'failing-channel';
const TEST_IT = 'A message or a test that gets through ends this alert.';

export function* channelFindings(scene: Scene): Interruptible<readonly Finding[]> {
  const { config, now, state } = scene;
  const found = new Map<string, Finding>();
  const add = (subject: string, problem: string, remedy: string, isCovered = false): void => {
    const consequence = 'Messages over this channel are lost, or late.';
    if (!found.has(subject))
      found.set(subject, {
        kind: KIND,
        subject,
        problem,
        consequence,
        remedy,
        isCovered,
        waitMs: 0,
      });
  };
  for (const { integrations, name } of config.receivers) {
    yield;
    for (const each of integrations.filter(({ type }) => type.startsWith('msteams'))) {
      const { hint, message } = connectorWarning(textSetting(each, 'webhook_url')) ?? {};
      const key = integrationKey(name, each);
      if (message !== undefined) add(key, `${key}: ${message}.`, `To fix it, ${hint}.`);
    }
  }
  const late: string[] = [];
  // With the key `delivery_failures`, a failing channel has the alert `TocsinDeliveryFailing` in place of this one.
  const hasOwnAlert = config.checks.some(({ name }) => name === FAILURES_ALERT_NAME);
  const { shared, single } = causesOf(hasOwnAlert ? [] : yield* unreachableIn(state));
  const explained = new Set<string>();
  for (const { affected, fix, problem } of shared) {
    const keys = affected.flatMap(({ channels }) => channels.map(({ integration }) => integration));
    for (const key of keys) explained.add(key);
    const names = listText(
      affected.slice(0, 10).map(({ name }) => name),
      affected.length,
    );
    add(problem, `Tocsin cannot reach ${names}: ${sentence(problem)}`, `To fix it, ${fix}.`);
  }
  for (const { fix, integration, problem } of single.flatMap(({ channels }) => channels))
    add(
      integration,
      `Tocsin cannot reach ${integration}: ${sentence(problem)}`,
      `To fix it, ${fix}.`,
    );
  for (const view of yield* deliveriesInterruptibly(state)) {
    yield;
    const { failingSince, failures, integration, lastResult, owed, owedSince } = view;
    const isEarly =
      listenedMs(state.facts, failures > 0 ? failingSince : owedSince, now) < FAILING_MS;
    if (failures === 0 && owed > 0 && !isEarly && view.nextTryAt < now) late.push(integration);
    if (failures === 0 || hasOwnAlert || explained.has(integration)) continue;
    const problem = `Tocsin cannot deliver to ${integration}: ${sentence(lastResult)}`;
    add(integration, problem, `Repair the channel. ${TEST_IT}`, isEarly);
  }
  const ofLate: Finding = {
    kind: 'late-notifications',
    problem: `Notifications for ${counted(late.length, 'channel')}, such as ${late[0]}, have waited for over five minutes.`,
    consequence: 'Pages arrive late.',
    remedy: "The leader's log has the reason of each failed attempt.",
  };
  const connections = downConnections(state).map(({ integration, problem }) => ({
    kind: 'answers-down',
    subject: integration,
    problem: `Answers to ${integration} cannot arrive: ${sentence(problem)}`,
    consequence: 'An acknowledgement there is not seen, so the escalation goes on.',
    remedy: "Check the channel's credentials, and the network.",
  }));
  return [
    ...withOthers(scene, [...found.values()], 'channels'),
    ...(late.length > 0 ? [ofLate] : []),
    ...withOthers(scene, connections, 'connections'),
  ];
}
