/**
 * Measures the long-running work of a node with 100,000 alerts in 1,000 groups. For each kind of work it prints the
 * processor time, and the longest time between two yields to the event loop. Heartbeats, votes and requests must wait
 * for a yield, so the run fails if that time exceeds 100 ms.
 *
 * Both figures are time on a core (`/proc/self/schedstat`), including garbage collection. So they hardly depend on
 * other work on the machine.
 */

import type { Command } from '../src/commands/command.ts';
import type { Config } from '../src/commands/config/config.ts';
import { localTimeIn } from '../src/io/base/lib/time/zone.ts';
import { templateDataInterruptibly } from '../src/io/connectors/notify/template-data.ts';
import { webhookPayload } from '../src/io/connectors/notify/webhook/payload.ts';
import { alertList, groupList } from '../src/io/daemon/http/alertmanager/alert-rows.ts';
import type { AlertQuery } from '../src/io/daemon/http/alertmanager/query.ts';
import { countsInterruptibly } from '../src/io/daemon/metrics/state-counts.ts';
import { decide } from '../src/projections/decisions/decide.ts';
import { notifiedAlert } from '../src/projections/fold/alerting/notifications/contents.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import type { NotifiedAlert } from '../src/projections/fold/state/state.ts';
import {
  runToCompletion,
  type Interruptible,
} from '../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../src/projections/fold/state/store/table.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { notification } from '../test/io/connectors/notify/notifications.ts';
import { configCommand, pushed, silence } from '../test/io/daemon/node/world.ts';
import { config, inhibit, route } from '../test/support/scenario-config.ts';
import { coreMs, longestPiece, PIECE_MS_MAX } from './turns/pieces.ts';

const ALERTS = 100_000;
const GROUPS = 1_000;
const ALERTS_PER_PUSH = 64;
const PUSHES_AT_ONCE = 200;
const SILENCES = 1_000;
const RULES = 100;

const START = Date.parse('2026-01-05T00:00:00Z');
/** Groups are due, and no alert has ended by itself. */
const LATER = START + 240_000;
const HOUR_MS = 3_600_000;
const ALL: AlertQuery = {
  wantsLabels: () => true,
  hasRegexMatchers: false,
  listsOwners: false,
  listsStanding: false,
  wantsReceivers: () => true,
  wantsStatus: () => true,
  wantsReceiverLabels: () => true,
};

const projection = new Projection(INITIAL_STATE);
let index = 0;

freezeStates(false);
fold(configCommand(configBy('alertname')));
for (let first = 0; first < ALERTS; first += ALERTS_PER_PUSH) fold(alertsFrom(first));
for (let n = 0; n < SILENCES; n++) fold(silenceOf(n));

console.log('WORK                                                      CORE      LONGEST PIECE');
measure('reload with another group_by', foldInterruptibly(configCommand(configBy('service'))));
measure(
  'reload with the first group_by again',
  foldInterruptibly(configCommand(configBy('alertname'))),
);
const moment = { state: projection.state, now: LATER, localTimeIn, externalUrl: '' };
for (const time of ['first', 'again']) {
  measure(`decide ${GROUPS} groups, ${SILENCES} silences, ${RULES} rules, ${time}`, decideAll());
  measure(`list all alerts, ${time}`, alertList(moment, ALL));
  measure(`list all groups, ${time}`, groupList(moment, ALL));
  measure(`count for /metrics, ${time}`, countsInterruptibly(moment.state, moment.now));
}

oneEntry();
oneGroup();

const about = notification({ alerts: notifiedAlerts() });
measure('describe all alerts for one notification', templateDataInterruptibly(about, ''));
const data = runToCompletion(templateDataInterruptibly(about, ''));
measure('write its webhook', webhookPayload(about, data, 0));

/** A machine that is slow, or busy, finds thousands of alerts waiting when it makes the next entry. */
function oneEntry(): void {
  const fresh = new Projection(INITIAL_STATE);
  fresh.fold(1, { at: START, commands: [configCommand(configBy('alertname'))] });
  const firsts = Array.from({ length: PUSHES_AT_ONCE }, (_, i) => i * ALERTS_PER_PUSH);
  const batch = { at: START + 1, commands: firsts.map(alertsFrom) };
  const count = PUSHES_AT_ONCE * ALERTS_PER_PUSH;
  measure(`fold one entry with ${count} new alerts`, fresh.foldInterruptibly(2, batch));
}

/** All alerts in one group: its decision and the delivery, while they fire and when they have ended. */
function oneGroup(): void {
  fold(configCommand(config({ route: route({ by: [] }) })));
  decideAndDeliver('fire', LATER);
  measure('end all alerts', foldAt(LATER + HOUR_MS, [{ kind: 'clock' }]));
  decideAndDeliver('have ended', LATER + HOUR_MS);
}

function decideAndDeliver(what: string, now: number): void {
  const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: 1 };
  const decided = runToCompletion(decide(projection.state, now, options));
  measure(`fold a decision about all alerts, which ${what}`, foldAt(now, decided));
  for (const [notification, { status }] of entries(projection.state.notifications)) {
    if (status !== 'owed') continue;
    const attempt = { notification, try: 1 } as const;
    runToCompletion(foldAt(now, [{ kind: 'attempt', ...attempt, node: 'n1' }]));
    const outcome = { kind: 'outcome', ...attempt, result: 'delivered', status: 200 } as const;
    measure('fold its delivery', foldAt(now, [{ ...outcome, detail: '', tookMs: 1 }]));
  }
}

/** All of them, as a notification of a single group has them. */
function notifiedAlerts(): readonly NotifiedAlert[] {
  return Array.from(entries(moment.state.alerts), ([fingerprint, alert]) =>
    notifiedAlert(fingerprint, alert, false, null),
  );
}

/** Drives the work to its end. */
function measure(name: string, work: Iterator<unknown>): void {
  const began = coreMs();
  const longestMs = longestPiece(work);
  const ms = coreMs() - began;
  console.log(`${name.padEnd(57)} ${`${ms.toFixed(0)} ms`.padEnd(9)} ${longestMs.toFixed(0)} ms`);
  console.log(JSON.stringify({ bench: 'turns', name, ms, longestMs }));
  if (longestMs <= PIECE_MS_MAX) return;
  console.log(`  FAILED: a piece took ${longestMs.toFixed(0)} ms`);
  process.exitCode = 1;
}

function fold(command: Command): void {
  projection.fold(++index, { at: START + index, commands: [command] });
}

function foldAt(at: number, commands: readonly Command[]): Interruptible<unknown> {
  return projection.foldInterruptibly(++index, { at, commands });
}

function foldInterruptibly(command: Command): Iterator<unknown> {
  return projection.foldInterruptibly(++index, { at: START + index, commands: [command] });
}

function decideAll(): Iterator<unknown> {
  const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: GROUPS };
  return decide(moment.state, LATER, options);
}

function configBy(label: string): Config {
  const inhibitRules = Array.from({ length: RULES }, (_, n) =>
    inhibit('severity=critical', `service=service-${n}`, 'instance'),
  );
  return config({ route: route({ by: [label] }), inhibitRules });
}

function alertsFrom(first: number): Command {
  const alerts = Array.from({ length: ALERTS_PER_PUSH }, (_, i) => ({
    alertname: `HighLatency${(first + i) % GROUPS}`,
    instance: `web-${first + i}:9100`,
    job: 'node',
    service: `service-${(first + i) % 100}`,
    severity: (first + i) % 10 === 0 ? 'critical' : 'warning',
  }));
  return pushed(START, ...alerts);
}

/** They match nothing; a third has nothing but an expression. */
function silenceOf(n: number): Command {
  const gone = `instance=~gone-${n}[.:].*`;
  const alert = `alertname=HighLatency${n % 100}`;
  const matching = [[gone], [gone, alert], [alert, `instance=gone-${n}`]][n % 3] ?? [];
  return silence(`silence-${n}`, START, START + 86_400_000, ...matching);
}
