/** Alerts that Prometheus pushes: unset times, merging, and ends without an announcement. */

import { describe, expect, it } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { RESOLVED_KEEP_MS } from '../../../src/projections/fold/alerting/alerts/alerts.ts';
import type { Alert } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { check, config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const A = { alertname: 'A' };

function alertOf(scenario: Scenario, labels: Readonly<Record<string, string>> = A): Alert {
  const alert = get(scenario.state.alerts, fingerprint(labelsFrom(Object.entries(labels))));
  if (alert === undefined) throw new Error('the alert is not there');
  return alert;
}

/** The stored times, as the scenario writes them. */
function timesOf(scenario: Scenario): string {
  const { startsAt, endsAt, endsByTimeout, resolved } = alertOf(scenario);
  const words = [`${scenario.clock(startsAt)}–${scenario.clock(endsAt)}`];
  if (endsByTimeout) words.push('by timeout');
  if (resolved) words.push('resolved');
  return words.join(' ');
}

describe('times that the sender left out', () => {
  it('none: it starts now and ends after resolve_timeout', () => {
    expect(timesOf(new Scenario().at('1:00').push(A, { from: 'unset' }))).toBe(
      '1:00–6:00 by timeout',
    );
  });

  it('no end: it started then, and ends after resolve_timeout', () => {
    expect(timesOf(new Scenario().at('1:00').push(A, { from: '0:10' }))).toBe(
      '0:10–6:00 by timeout',
    );
  });

  it('no start: its start is its end, which only records that it is resolved', () => {
    const scenario = new Scenario().at('1:00').push(A, { from: 'unset', until: '0:50' });
    expect(timesOf(scenario)).toBe('0:50–0:50 resolved');
  });

  it('resolve_timeout is five minutes without a configuration', () => {
    expect(timesOf(new Scenario({ config: null }).push(A))).toBe('0:00–5:00 by timeout');
  });
});

describe('a push of an alert that is known', () => {
  it('keeps the earliest start and takes the newer texts', () => {
    const scenario = new Scenario().at('1:00').push(A, { annotations: { summary: 'old' } });
    scenario.at('2:00').push(A, { from: '1:30', until: '9:00', annotations: { summary: 'new' } });
    expect(timesOf(scenario)).toBe('1:00–9:00');
    expect(alertOf(scenario).annotations).toEqual(['summary', 'new']);
  });

  it('may bring an earlier start than was known', () => {
    const scenario = new Scenario().at('2:00').push(A).push(A, { from: '1:00' });
    expect(timesOf(scenario)).toBe('1:00–7:00 by timeout');
  });

  it('without an end does not shorten an end that was announced', () => {
    const scenario = new Scenario().push(A, { until: '30:00' }).at('1:00').push(A);
    expect(timesOf(scenario)).toBe('0:00–30:00');
  });

  it('without an end lengthens an end by timeout', () => {
    const scenario = new Scenario().push(A).at('1:00').push(A);
    expect(timesOf(scenario)).toBe('0:00–6:00 by timeout');
  });

  it('with an explicit earlier end shortens an end by timeout', () => {
    const scenario = new Scenario().push(A).at('1:00').push(A, { from: '0:00', until: '2:00' });
    expect(timesOf(scenario)).toBe('0:00–2:00');
  });

  it('both resolved: the later end is kept', () => {
    const scenario = new Scenario().at('1:00').push(A, { from: '0:10', until: '0:50' });
    scenario.at('2:00').push(A, { from: '0:10', until: '0:40' });
    expect(timesOf(scenario)).toBe('0:10–0:50 resolved');
  });

  it('that begins after its end is a new firing', () => {
    const scenario = new Scenario().push(A, { until: '1:00' }).at('2:00').push(A, { from: '1:30' });
    expect(timesOf(scenario)).toBe('1:30–7:00 by timeout');
  });
});

describe('the end', () => {
  it('by timeout: without a push, and it is notified with the time at which it ended', () => {
    const scenario = new Scenario().push(A).at('20:00');
    expect(scenario.timeline('firing', 'resolved')).toEqual([
      '0:00 firing A',
      '5:00 resolved A: expired',
    ]);
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '5:30 team | all alerts resolved | resolved A',
    ]);
    expect(scenario.notifications[0]?.alerts[0]?.endsAt).toBe(0);
    expect(scenario.clock(scenario.notifications[1]?.alerts[0]?.endsAt)).toBe('5:00');
  });

  it('does not come while it is pushed again in time', () => {
    const scenario = new Scenario();
    for (let minute = 0; minute < 60; minute++) scenario.at(`${minute}:00`).push(A);
    scenario.at('1:10:00');
    expect(scenario.timeline('resolved')).toEqual(['1:04:00 resolved A: expired']);
  });

  it('is shown at once, before any tick', () => {
    const scenario = new Scenario().push(A, { until: '2:00' }).at('1:59');
    expect(scenario.firing()).toHaveLength(1);
    scenario.at('2:00');
    expect(scenario.firing()).toHaveLength(0);
  });

  it('of an unknown alert is stored and never notified', () => {
    const scenario = new Scenario().at('1:00').push(A, { from: '0:10', until: '0:50' }).at('10:00');
    expect(scenario.notified()).toEqual([]);
    expect(scenario.timeline('firing', 'resolved')).toEqual([]);
  });

  it('is re-sent by Prometheus for a quarter of an hour, and notified once', () => {
    const scenario = new Scenario().push(A, { until: '9:00:00' }).at('1:00');
    for (let minute = 1; minute <= 15; minute++) {
      scenario.at(`${minute}:00`).push(A, { from: '0:00', until: '1:00' });
    }
    scenario.at('1:00:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A',
      '5:30 team | all alerts resolved | resolved A',
    ]);
    expect(scenario.state.alerts.size).toBe(0);
  });
});

describe('alerts of checks and pushed alerts', () => {
  it('are treated alike: one group, one notification', () => {
    const scenario = new Scenario({ config: config({ checks: [check({ name: 'A' })] }) });
    scenario.reading('servers.a.cpu', 95).push({ alertname: 'A', host: 'b' }).at('1:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing A(b) A(servers.a.cpu)',
    ]);
  });

  it('pushed before any configuration wait for one', () => {
    const scenario = new Scenario({ config: null }).push(A, { until: '9:00:00' }).at('5:00');
    scenario.config(config()).at('6:00');
    expect(scenario.notified()).toEqual(['5:00 team | first notification | firing A']);
  });

  it('are removed a quarter of an hour after their end, when no notification needs them', () => {
    const scenario = new Scenario().push(A, { until: '1:00' }).at('5:30');
    scenario.until(scenario.now - 270_000 + RESOLVED_KEEP_MS - 1);
    expect(scenario.state.alerts.size).toBe(1);
    scenario.until(scenario.now + 1);
    expect(scenario.state.alerts.size).toBe(0);
  });
});

it('an alert that is pushed again keeps its texts, its groups and its timer, and changes no other table', () => {
  const push = (scenario: Scenario): Scenario =>
    scenario.push(A, { from: '0:00', until: '9:00', annotations: { summary: 'it is down' } });
  const first = push(new Scenario()).at('1:00');
  const { alerts: _, ...others } = first.state;
  const before = alertOf(first);
  const again = push(first);
  const after = alertOf(again);
  expect(after).toEqual({ ...before, updatedAt: again.now });
  expect(after.labels).toBe(before.labels);
  expect(after.annotations).toBe(before.annotations);
  expect(after.groups).toBe(before.groups);
  const changed = Object.entries(others).filter(
    ([name, table]) => again.state[name as keyof typeof others] !== table,
  );
  expect(changed).toEqual([]);
});
