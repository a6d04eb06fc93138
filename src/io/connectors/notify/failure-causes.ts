/**
 * Adds the cause to the alert of `delivery_failures`. Its check sees only a number of failures, so the cause is read
 * from the state when a message is sent.
 */

import { fullChannelName } from '#base/lib/text/channel-names.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { firstObstacleWords } from '#base/lib/text/obstacle-text.ts';
import { annotationsFrom, labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { countsAsFailing } from '#fold/alerting/notifications/deliveries.ts';
import { recipientOf } from '#fold/alerting/on-call/directory.ts';
import { isCall } from '#fold/alerting/on-call/urgency.ts';
import type { NotifiedAlert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { FAILURES_ALERT_NAME, integrationOfSeries } from '#state/tables/failures.ts';

/** The most characters of a service's answer that the summary quotes. */
const ANSWER_MAX = 200;

/** Returns the alert with the cause at the end of its summary, if it reports an integration that is still failing. */
export function withFailureCause(alert: NotifiedAlert, state: State): NotifiedAlert {
  const { annotations, labels, resolved } = alert;
  if (resolved || labelValue(labels, 'alertname') !== FAILURES_ALERT_NAME) return alert;
  const integration = integrationOfSeries(labelValue(labels, 'series'));
  const cause = integration === null ? undefined : causeOf(state, integration);
  if (cause === undefined) return alert;
  // The summary is a template, and a service's answer must not run as a part of it.
  const summary = `${labelValue(annotations, 'summary')}: ${cause.replaceAll(/\{(?=\{)/g, '{ ')}`;
  const pairs = new Map(labelPairs(annotations)).set('summary', summary);
  return { ...alert, annotations: annotationsFrom(pairs) };
}

/** If an alert with these labels reports a failing channel, returns the key of the channel and its name for people. */
export function failingChannelOf(
  labels: Labels,
  state: State | undefined,
): { readonly key: string; readonly name: string } | undefined {
  const key = integrationOfSeries(labelValue(labels, 'series'));
  if (key === null || !state?.config) return undefined;
  const recipient = recipientOf(state.config.command.config, key);
  return { key, name: fullChannelName(key, recipient && isCall(recipient.integration)) };
}

function causeOf(state: State, integration: string): string | undefined {
  const words = firstObstacleWords(state, integration);
  if (words !== undefined) return `${words[0]}. To fix it, ${words[1]}`;
  const failure = get(state.failures, integration);
  if (failure === undefined || !countsAsFailing(failure)) return undefined;
  return `its last attempt failed (${oneLine(failure.lastResult, ANSWER_MAX)})`;
}
