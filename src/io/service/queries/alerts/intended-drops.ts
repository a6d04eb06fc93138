/**
 * Tells a route that drops alerts on purpose from a route that has lost or never had its channel.
 *
 * Alertmanager's file has no key for that: both are routes to a receiver without integrations. So the intent is read
 * from the customs of real files. docs/guides/routing.md states the rule.
 */

import { labelValue, type Labels } from '#commands/labels.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import type { RouteNode, Routing } from '#state/match/routing.ts';
import { severityOf, type Severity } from '../../api/severity.ts';

/** Matches the words of a name such as `null`, `dev-null`, `monitoring/main/null` or `BlackHole`. */
const DROPPING_NAME =
  / ((dev)?null|black ?hole|drop(ped)?|discard(ed)?|ignored?|void|nowhere|nobody|no ?one|none|nothing|no ?op|empty|dummy|trash|mute|muted|silence|silenced|silent|suppress(ed)?|(no|dont|do not) (alerts?|notify|notifications?|send))(receiver)? /;
/** Matches the words of a name that promises to notify somebody. */
const NOTIFYING_NAME =
  / (team\w*|page\w*|on ?call|(dev)?ops\w*|sre|admins?|critical|slack|e?mails?|sms|phone|chat|telegram|discord|msteams|ntfy|pushover|web ?hook) /;
/** The names of alerts that fire to test the pipeline or to inhibit others, and report no problem. */
const SIGNAL_ALERT = /^(watchdog|dead_?man'?s?_?switch|infoinhibitor)$/i;

/** Whether an alert reports no problem, like Watchdog. No route needs to notify anybody of such an alert. */
export function isMereSignal(labels: Labels): boolean {
  return (
    labelValue(labels, 'severity').toLowerCase() === 'none' ||
    SIGNAL_ALERT.test(labelValue(labels, 'alertname'))
  );
}

export function severityOfLabels(labels: Labels): Severity {
  return severityOf(labelValue(labels, 'severity'));
}

/** Returns the severities of the alerts that a route without a channel drops on purpose. */
export function droppedSeverities(routing: Routing, node: RouteNode): readonly Severity[] {
  const { escalation, receiver } = node.route;
  if (escalation !== undefined) return [];
  const words = wordsOf(receiver);
  const belowCritical: readonly Severity[] = ['warning', 'info', 'other'];
  if (DROPPING_NAME.test(words))
    return isCatchAll(routing, node) ? belowCritical : ['critical', ...belowCritical];
  if (NOTIFYING_NAME.test(words)) return [];
  return singlesOutAlerts(routing, node) ? belowCritical : ['info'];
}

/** Returns the words of a name in lower case, each with a space on both sides. */
function wordsOf(name: string): string {
  const parted = name.replaceAll(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
  return ` ${parted.replaceAll(/[^a-z]+/g, ' ')} `;
}

/**
 * Whether alerts end at a route only because no other route has taken them. That holds for the root, for a child of
 * the root without matchers, and for a route that only branches and keeps the root's receiver.
 */
function isCatchAll({ root }: Routing, { children, parent, route }: RouteNode): boolean {
  if (parent === null || (parent === root && route.matchers.length === 0)) return true;
  return children.length > 0 && route.receiver === root.route.receiver;
}

/** Whether a route selects alerts by name. The own route of a check does so too, but says nothing about the intent. */
function singlesOutAlerts(routing: Routing, node: RouteNode): boolean {
  const { matchers } = node.route;
  return (
    sourceOfRoute(node) === undefined &&
    node.route.receiver !== routing.root.route.receiver &&
    matchers.some(({ name, op }) => name === 'alertname' && (op === '=' || op === '=~'))
  );
}
