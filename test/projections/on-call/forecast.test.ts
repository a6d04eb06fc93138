/** The forecast of the Routing view names the messages that a real alert with the same labels then causes. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { isNotice } from '../../../src/commands/notifications/decisions.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import type { Forecast, ForecastMessage } from '../../../src/io/service/api/routing.ts';
import { forecastOf } from '../../../src/io/service/queries/notifications/forecast.ts';
import { isSilent } from '../../../src/projections/fold/alerting/on-call/urgency.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, hook, modelOf } from '../reload/site.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

type AlertLabels = Record<string, string>;

interface Company {
  /** The steps of the policy of the team payments. */
  readonly steps: string;
  readonly hasCatchAll: boolean;
  readonly hasHolds: boolean;
  /** The receiver of the routing tree. */
  readonly receiver: string;
  readonly groupBy: string;
}

const COMPANY: Company = {
  steps: '[{notify: [gita], wait: 10m}, {notify: [hugo], wait: 10m}]',
  hasCatchAll: true,
  hasHolds: true,
  receiver: 'nobody',
  groupBy: 'alertname',
};

/** The schedule `day` has gaps, and `hourly` changes its person every hour. Ana's second channel has a delay. */
function siteOf({ groupBy, hasCatchAll, hasHolds, receiver, steps }: Company): Scenario {
  const hold = hasHolds ? ', ack_hold: 1h' : '';
  const file = `
global: {resolve_timeout: 7d}
route: {receiver: ${receiver}, group_by: [${groupBy}], group_wait: 30s, group_interval: 5m}
receivers:
  - {name: nobody}
  - {name: room, webhook_configs: [${hook('room')}]}
  - {name: digested, webhook_configs: [${hook('digested')}], digest: {limit: 1, per: 20m}}
people:
  - {name: ana, webhook_configs: [${hook('ana')}, ${hook('ana-call', ', after: 40m')}]}
  - {name: ben, webhook_configs: [${hook('ben')}]}
  - {name: gita, webhook_configs: [${hook('gita')}]}
  - {name: hugo, webhook_configs: [${hook('hugo')}]}
time_intervals:
  - name: day
    time_intervals: [{times: [{start_time: '00:20', end_time: '00:40'}, {start_time: '01:20', end_time: '05:00'}]}]
schedules:
  - {name: day, rotations: [{people: [gita], start: 2026-01-01T00:00, shift: 1w, active_time_intervals: [day]}]}
  - {name: hourly, rotations: [{people: [gita, hugo], start: 2026-01-01T00:00, shift: 1h}]}
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 15m}, {notify: [ben], wait: 15m}]${hold}}
  - {name: pay, steps: ${steps}${hold}}
  - {name: can-wait, urgency: low, steps: [{notify: [ben], wait: 1h}]}
subscriptions:
  - {name: rest, matchers: ['severity=critical'], escalation: ops, otherwise: ${hasCatchAll}}
  - {name: payments, matchers: ['team=payments', 'severity=critical'], escalation: pay}
  - {name: warnings, matchers: ['severity=warning'], escalation: can-wait}
inhibit_rules: [{source_matchers: ['severity=critical'], target_matchers: ['severity=warning'], equal: [instance]}]`;
  return new Scenario({ config: modelOf(file), skipsInvariants: true });
}

function forecastIn({ log, now, state }: Scenario, labels: AlertLabels): Forecast {
  const at = { state, now, localTimeIn };
  return runToCompletion(forecastOf(at, log.length, labelsFrom(Object.entries(labels))));
}

function acknowledge(site: Scenario, labels: AlertLabels, durationMs: number | null): Scenario {
  const about = { author: 'gita', comment: '', durationMs, before: site.log.length + 1 };
  return site.append({ kind: 'ack', alerts: [keyOf(labels)], ...about });
}

function lineOf({ afterMs, integration, isQuiet, policy, step }: ForecastMessage): string {
  const origin = policy === null ? '' : ` ${policy} ${step}`;
  return `${afterMs / MINUTE} ${integration.replace('/webhook[0]', '')}${origin}${isQuiet ? ' quiet' : ''}`;
}

/** Fires the alert, lets `spanMs` pass, and returns the first message of each step to each channel. */
function realMessages(site: Scenario, labels: AlertLabels, spanMs: number): ForecastMessage[] {
  const start = site.now;
  const earlier = new Set(
    entries(site.state.notifications).flatMap(([id, { status }]) =>
      status === 'delivered' ? [id] : [],
    ),
  );
  site.push(labels).until(start + spanMs);
  const messages = [...entries(site.state.notifications)]
    .filter(([id, { carries, status }]) => !earlier.has(id) && status === 'delivered' && !carries)
    .filter(([, { firing, reason }]) => !isNotice(reason) && firing.includes(keyOf(labels)))
    .map(([, row]): ForecastMessage => {
      const { escalation = null, step = null } = row.onCall ?? {};
      const { integration, lastAt, receiver } = row;
      const policy = step === null ? null : escalation;
      return {
        afterMs: lastAt - start,
        receiver,
        integration,
        isQuiet: isSilent(row),
        policy,
        step,
      };
    })
    .toSorted((a, b) => a.afterMs - b.afterMs);
  const byStep = Map.groupBy(messages, (message) => lineOf({ ...message, afterMs: 0 }));
  return [...byStep.values()].flatMap((same) => same.slice(0, 1));
}

it('names the catch-all, which joins after the team has not answered for a round', () => {
  const forecast = forecastIn(siteOf(COMPANY), critical('Down', { team: 'payments' }));

  expect(forecast.messages.map(lineOf)).toEqual([
    '0.5 gita pay 1',
    '10.5 hugo pay 2',
    '20.5 ana ops 1',
    '35.5 ben ops 2',
    '60.5 ana/webhook[1] ops 1',
  ]);
  expect(forecast).toMatchObject({ isComplete: true, isFiring: false, ack: null });
});

it('says that an alert is held, and tells its quiet message from its later page', () => {
  const first = critical('Down', { team: 'payments', instance: 'db1' });
  const site = siteOf(COMPANY).push(first).at('1:00');
  acknowledge(site, first, null);

  const forecast = forecastIn(site, { ...first, instance: 'db3' });

  expect(forecast.ack).toEqual({ author: 'gita', isHeld: true });
  expect(forecast.messages.slice(0, 2)).toMatchObject([
    { receiver: 'gita', isQuiet: true },
    { receiver: 'gita', isQuiet: false, afterMs: expect.toSatisfy((ms: number) => ms >= HOUR) },
  ]);
});

it('does not wait for the reminder of a chat that knows the alert already', () => {
  const labels = critical('Down', { team: 'payments' });
  const site = siteOf({ ...COMPANY, receiver: 'room' });

  const forecast = forecastIn(site.push(labels).at('2:00'), labels);

  expect(forecast.messages.map(({ receiver }) => receiver)).not.toContain('room');
  expect(forecast.isComplete).toBe(true);
});

it('ends after a day if a silence lasts longer', () => {
  const site = siteOf(COMPANY).silence('s', ['alertname=Down'], { until: '48:00:00' });

  expect(forecastIn(site, critical('Down'))).toMatchObject({
    messages: [],
    isComplete: false,
    endsAfterMs: 24 * HOUR,
  });
});

const anyLabels: fc.Arbitrary<AlertLabels> = fc.record({
  alertname: fc.constantFrom('Down', 'Down', 'Slow'),
  severity: fc.constantFrom('critical', 'critical', 'critical', 'warning', 'info'),
  team: fc.constantFrom('payments', 'payments', 'unknown'),
  instance: fc.constantFrom('db1', 'db2', 'db3'),
});

const anyCompany = fc.record<Company>({
  steps: fc.constantFrom(
    COMPANY.steps,
    '[{notify: [day], wait: 12m}]',
    '[{notify: [day, room], wait: 10m}, {notify: [hourly], wait: 20m}]',
    '[{notify: [hourly], wait: 45m}, {notify: [ana], wait: 10m}]',
  ),
  hasCatchAll: fc.boolean(),
  hasHolds: fc.boolean(),
  receiver: fc.constantFrom('nobody', 'room', 'digested'),
  groupBy: fc.constantFrom('alertname', 'instance'),
});

/** Something that has happened before the question. A pause follows it. */
interface Event {
  readonly kind: 'fires' | 'is acknowledged' | 'is snoozed' | 'dips' | 'is silenced' | 'override';
  readonly labels: AlertLabels;
  readonly pauseMs: number;
}

const anyEvent = fc.record<Event>({
  kind: fc.constantFrom(
    'fires',
    'is acknowledged',
    'is snoozed',
    'dips',
    'is silenced',
    'override',
  ),
  labels: anyLabels,
  pauseMs: fc.constantFrom(10_000, 3 * MINUTE, 17 * MINUTE),
});

function play(site: Scenario, { kind, labels, pauseMs }: Event): void {
  const id = `id${site.log.length}`;
  const endsAt = site.now + 50 * MINUTE;
  if (kind === 'is silenced') {
    site.silence(id, [`instance=${labels['instance']}`], { until: site.clock(endsAt) });
  } else if (kind === 'override') {
    const times = { startsAt: site.now + 15 * MINUTE, endsAt, forgetAt: endsAt + HOUR };
    const about = { id, author: 'ana', comment: '' };
    site.append({ kind: 'override', schedule: 'hourly', person: 'ben', ...times, ...about });
  } else {
    site.push(labels).wait('6m');
  }
  if (kind === 'is acknowledged') acknowledge(site, labels, 4 * HOUR);
  if (kind === 'is snoozed') acknowledge(site, labels, 25 * MINUTE);
  if (kind === 'dips') site.push(labels, { from: '0:00', until: site.clock() });
  site.until(site.now + pauseMs);
}

it('equals who is then notified, and when, through a whole round', async () => {
  const history = fc.array(anyEvent, { maxLength: 6 });
  const property = fc.property(anyCompany, history, anyLabels, (company, events, labels) => {
    const site = siteOf(company);
    for (const event of events) play(site, event);

    const forecast = forecastIn(site, labels);

    const spanMs = Math.min(forecast.endsAfterMs, 6 * HOUR);
    const real = realMessages(site, labels, spanMs + 2 * HOUR);
    // The forecast leaves out the coming messages of other groups, which can use up the limit of a digest.
    const sharing = [...entries(site.state.groups)].filter(
      ([, { receiver }]) => receiver === 'digested',
    );
    const within = (messages: readonly ForecastMessage[]): string[] =>
      messages
        .filter(({ afterMs }) => afterMs <= spanMs)
        .filter(({ receiver }) => receiver !== 'digested' || sharing.length === 1)
        .map(lineOf)
        .toSorted();
    expect(within(forecast.messages)).toEqual(within(real));
    // Without a change of shifts, a complete forecast has named everybody who is ever notified.
    if (forecast.isComplete && company.steps === COMPANY.steps) {
      const channels = (messages: readonly ForecastMessage[]): ReadonlySet<string> =>
        new Set(messages.map(({ integration }) => integration));
      expect(channels(forecast.messages)).toEqual(channels(real));
    }
  });

  const db1 = critical('Down', { team: 'payments', instance: 'db1' });
  const db3 = { ...db1, instance: 'db3' };
  const before = (kind: Event['kind']): Event[] => [{ kind, labels: db1, pauseMs: 10_000 }];
  const examples: [Company, Event[], AlertLabels][] = [
    [COMPANY, before('fires'), db3],
    [COMPANY, before('is acknowledged'), db3],
    [COMPANY, before('is snoozed'), db1],
    [COMPANY, before('is silenced'), db1],
    [{ ...COMPANY, steps: '[{notify: [day], wait: 12m}]' }, [], db1],
  ];
  await fc.assert(property, { examples, numRuns: thorough(1_000, 40) });
}, 600_000);
