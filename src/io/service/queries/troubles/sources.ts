/** Finds the sources that are lost or fail: streams of readings, watchdogs, monitors, Prometheus rules and intakes. */

import { sentence } from '#base/lib/text/message-words.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { LOST_SOURCE } from '#commands/cluster/troubles.ts';
import type { Monitor } from '#commands/config/config.ts';
import { CARBON } from '#commands/input/observe.ts';
import { fingerprint, labelValue } from '#commands/labels.ts';
import { checksByName, checksWatching, inputsOf } from '#fold/sources/conditions/check-census.ts';
import {
  HEARD_EVERY_MS,
  isSourceMonitor,
  listenedMs,
  LOST_AFTER_MS,
  monitorKey,
  STEADY_BEATS,
} from '#fold/sources/troubles/heard-sources.ts';
import { textSetting } from '#state/config/settings.ts';
import { integrationsOf, routesOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { HeardStream, HeardWatchdog } from '#state/tables/troubles.ts';
import { RETURN_MS } from '#state/time/gaps.ts';
import { failingRules } from '#views/prometheus/views.ts';
import { expiredAlerts } from '../alerts/expired-alerts.ts';
import { isMereSignal } from '../alerts/intended-drops.ts';
import { intakesInTrouble } from '../sources/intakes.ts';
import { monitorStatus } from '../sources/monitors.ts';
import { withOthers, type Finding, type Scene } from './finding.ts';
import { troubleLabels } from './reports.ts';

const CLOSE_IT = 'If it is gone for good, close this alert.';
/** A stream with long intervals is lost only after it has missed this many. */
const MISSED_INTERVALS = 2.5;

/** A source that was last heard at `lastAt` is covered until it has been silent for `silentMs`, and has had time to reconnect. */
function lostSource(
  { now, state }: Scene,
  subject: string,
  lastAt: number,
  silentMs = LOST_AFTER_MS,
) {
  const isEarly =
    listenedMs(state.facts, lastAt, now) < silentMs || now - state.facts.listeningSince < RETURN_MS;
  return { kind: LOST_SOURCE, subject, waitMs: 0, isCovered: isEarly };
}

function wallTime({ localTimeIn }: Scene, at: number): string {
  return `${timeText(localTimeIn(at, 'UTC').epochMs).slice(0, 16).replace('T', ' ')} UTC`;
}

export function lostStreams(scene: Scene): readonly Finding[] {
  const { config, now, state } = scene;
  const isOnStandby = config.shard?.of.includes(config.shard.name) === false;
  if (isOnStandby || checksByName(state).size === 0) return [];
  return [CARBON, 'push'].flatMap((key) => {
    const row = get(state.heardSources, key) as HeardStream | undefined;
    if (row === undefined || (row.beats < STEADY_BEATS && !row.hasFlowedForADay)) return [];
    const silentMs = Math.max(LOST_AFTER_MS, MISSED_INTERVALS * row.intervalMs);
    if (listenedMs(state.facts, row.lastAt, now) < silentMs) return [];
    const way = key === CARBON ? 'on the carbon port' : 'over HTTP';
    return {
      ...lostSource(scene, key, row.lastAt, silentMs),
      isCritical: row.hasFlowedForADay === true,
      problem: `No readings have arrived ${way} since ${wallTime(scene, row.lastAt)}.`,
      consequence: 'The checks of these readings cannot fire.',
      remedy: `Look at the relay or the senders, and at the network. ${CLOSE_IT}`,
    };
  });
}

export function* lostWatchdogs(scene: Scene): Interruptible<readonly Finding[]> {
  const found: Finding[] = [];
  let lastAt = 0;
  for (const [key, row] of entries(scene.state.heardSources)) {
    yield;
    if (row.kind !== 'watchdog' || !row.hasStopped || hasOwnWatcher(scene, row)) continue;
    lastAt = row.lastAt;
    found.push({
      ...lostSource(scene, key, row.lastAt),
      isCritical: true,
      labels: row.labels,
      problem: `Prometheus has not sent its alert ${key} since ${wallTime(scene, row.lastAt)}.`,
      consequence: 'Its other alerts do not arrive either.',
      remedy: `Check that Prometheus runs, and that it can reach Tocsin. ${CLOSE_IT}`,
    });
  }
  // A page that has gone out already explains one stopped watchdog.
  if (found.length > 1 || !isPrometheusReported(scene, lastAt)) return found;
  return found.map((each) => ({ ...each, isCovered: true }));
}

/** A route that takes the watchdog among other alerts, such as the route of a team, is no sign that somebody expects it. */
function hasOwnWatcher({ config }: Scene, { labels }: HeardWatchdog): boolean {
  const routing = routingOf(config);
  return routesOf(routing, labels, null).some(
    (node) =>
      asksForName(node, labelValue(labels, 'alertname')) &&
      node.route.receiver !== config.route.receiver &&
      integrationsOf(routing, node.route.receiver).length > 0,
  );
}

/** Whether a matcher of the route, or of a route above it, spells out this `alertname`. */
function asksForName({ parent, route }: RouteNode, alertName: string): boolean {
  return (
    route.matchers.some(
      ({ name, op, value }) =>
        name === 'alertname' && op.startsWith('=') && value.includes(alertName),
    ) ||
    (parent !== null && asksForName(parent, alertName))
  );
}

/**
 * Whether a sender has been refused, or a watched probe of Prometheus has failed, since about the time `lastAt` at which a
 * watchdog stopped. The guided setup makes such a probe.
 */
function isPrometheusReported(scene: Scene, lastAt: number): boolean {
  const { config, state } = scene;
  const isSameCause = (since = -Infinity): boolean =>
    since >= lastAt && since <= lastAt + LOST_AFTER_MS;
  const refusals = ['refused-sender', 'input-refused'].map((kind) =>
    get(state.alerts, fingerprint(troubleLabels({ kind }, true, config.shard))),
  );
  return (
    refusals.some((each) => each?.resolved === false && isSameCause(each.startsAt)) ||
    config.monitors.some(
      (monitor) =>
        isSameCause(get(state.polls, monitor.name)?.failures[0]?.since) &&
        textSetting(monitor, 'url').endsWith('/-/ready') &&
        isWatched(scene, monitor, 'up'),
    )
  );
}

/**
 * Whether a check that is only about this series of the monitor has a pending or firing alert. A pattern such as `*.*` matches the
 * series only by chance.
 */
function isWatched(
  { alertTally, state }: Scene,
  { name, pollFrom }: Monitor,
  series: string,
): boolean {
  const tag = pollFrom === 'all' ? `;member=${get(state.polls, name)?.failures[0]?.part}` : '';
  return checksWatching(state, `${name}.${series}${tag}`).some(
    (each) =>
      alertTally.has(each.id) &&
      !('glob' in each && each.check.condition.kind === 'missing') &&
      inputsOf(each).every(({ pattern }) => pattern.includes(`.${series}`)),
  );
}

export function* failingMonitors(scene: Scene): Interruptible<readonly Finding[]> {
  const { config, now, state } = scene;
  const lost: Finding[] = [];
  const failing: Finding[] = [];
  const withFailingRules = new Set<string | undefined>();
  for (const each of failingRules(state)) {
    withFailingRules.add(each?.monitor);
    yield;
  }
  for (const monitor of config.monitors) {
    yield;
    const { name, type } = monitor;
    const { failingSince, lastPollAt, problem: reason } = monitorStatus(state, monitor, null);
    const heard = get(state.heardSources, monitorKey(name));
    if (reason === null) continue;
    const isForgotten = heard?.kind === 'monitor' && heard.isForgotten === true;
    const isSilent = heard !== undefined && (lastPollAt ?? 0) - heard.lastAt > 2 * HEARD_EVERY_MS;
    // While Prometheus answers, each failing rule is a trouble of its own.
    const hasFailingRule = heard !== undefined && !isSilent && withFailingRules.has(name);
    if (hasFailingRule) continue;
    const hasOwnAlert = isWatched(scene, monitor, 'up');
    const problem = `The monitor ${name} fails: ${sentence(reason)}`;
    const consequence = !isSourceMonitor(monitor)
      ? 'No check on this monitor has an alert.'
      : `The ${type === 'graphite' ? 'checks' : 'rules'} that need its data cannot fire.`;
    const remedy = 'Repair its target, or correct the monitor.';
    const isEarly = listenedMs(state.facts, failingSince ?? 0, now) < LOST_AFTER_MS;
    if (isSilent && !isForgotten) {
      const source = lostSource(scene, monitorKey(name), Math.max(heard.lastAt, failingSince ?? 0));
      lost.push({
        ...source,
        isCovered: source.isCovered || hasOwnAlert,
        isCritical: true,
        problem,
        consequence,
        remedy: `${remedy} ${CLOSE_IT}`,
      });
    }
    // A monitor that has failed in part keeps its warning when it is lost or forgotten, because the end would read as a recovery.
    const finding = { kind: 'failing-monitor', subject: name, problem, consequence, remedy };
    const isCovered = isEarly || isSilent || isForgotten || hasOwnAlert;
    failing.push({ ...finding, isCovered, ...(failingSince !== null && { waitMs: 0 }) });
  }
  return [...lost, ...withOthers(scene, failing, 'monitors')];
}

/** `monitors` has the findings about monitors. A monitor that fails covers its rules. */
export function* failingRuleFindings(
  scene: Scene,
  monitors: readonly Finding[],
): Interruptible<readonly Finding[]> {
  const { config, state } = scene;
  const failing = new Set(monitors.map(({ subject }) => subject));
  const found = new Map<string, Finding>();
  const isExplained = new Map<string, boolean>();
  for (const monitor of config.monitors.filter(({ type }) => type === 'prometheus')) {
    const heard = get(state.heardSources, monitorKey(monitor.name));
    const silentMs = (get(state.polls, monitor.name)?.polledAt ?? 0) - (heard?.lastAt ?? 0);
    const hasTrouble = failing.has(monitor.name) || silentMs > 2 * HEARD_EVERY_MS;
    isExplained.set(monitor.name, hasTrouble || isWatched(scene, monitor, 'failing_rules'));
    yield;
  }
  for (const each of failingRules(state)) {
    yield;
    if (each === undefined) continue;
    const { monitor, rule } = each;
    found.set(rule.name, {
      kind: 'failing-rule',
      subject: rule.name,
      isCovered: isExplained.get(monitor) === true,
      problem: `The Prometheus rule ${rule.name} fails: ${sentence(get(state.alertingRules, rule.id)?.error ?? '')}`,
      consequence: 'Its alerts can neither fire nor resolve.',
      remedy: 'Correct the rule, and reload.',
    });
  }
  return withOthers(scene, [...found.values()], 'rules');
}

export function* intakeFindings(scene: Scene): Interruptible<readonly Finding[]> {
  const { now, state } = scene;
  const { full, refusing } = yield* intakesInTrouble(state, now);
  const refusalOf = (name: string) => get(state.intakes, name)?.lastRefusal;
  const ofFull = full.map((subject): Finding => ({
    kind: 'full-intake',
    subject,
    problem: `The intake ${subject} has max_open open alerts.`,
    consequence: 'It refuses each new alert.',
    remedy: 'Raise max_open, or close alerts of the intake.',
  }));
  const ofRefusing = refusing.map((subject): Finding => ({
    kind: 'refusing-intake',
    subject,
    expires: true,
    problem: `The intake ${subject} could not use all of a request: ${sentence(refusalOf(subject)?.reason ?? '')}`,
    consequence: 'An event of its sender may be lost.',
    remedy: 'Correct the sender, or the mapping of the intake.',
  }));
  return [...withOthers(scene, ofFull, 'intakes'), ...withOthers(scene, ofRefusing, 'intakes')];
}

/**
 * Finds a regular sender without a watchdog that has stopped. A sender with a watchdog needs no such guess, and neither a
 * host that has left nor a script that pushes once is a regular sender.
 */
export function* silentSenders({ state }: Scene): Interruptible<readonly Finding[]> {
  for (const [, { kind }] of entries(state.heardSources)) {
    yield;
    if (kind === 'watchdog') return [];
  }
  const expired = yield* expiredAlerts(
    state,
    ({ endsByTimeout, generatorUrl, labels, origin }) =>
      origin === null && !endsByTimeout && generatorUrl !== '' && !isMereSignal(labels),
  );
  if (expired === null) return [];
  const finding: Finding = {
    kind: 'silent-sender',
    expires: true,
    waitMs: LOST_AFTER_MS,
    problem: `The sender of ${expired.alerts.names.join(', ')} has stopped sending, and has reported no recovery.`,
    consequence: 'These problems may remain, and new alerts may not arrive.',
    remedy:
      'Check that the sender runs. If Prometheus sends an alert named Watchdog, its loss pages.',
  };
  return [finding];
}
