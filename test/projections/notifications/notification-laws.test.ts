/** Laws of deciding and notifying, for random histories: nobody is notified twice, nobody is forgotten. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasRule } from '../../../src/projections/fold/state/fold-rules.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import type { NotifiedAlert } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import {
  calm,
  histories,
  LAW_VERSIONS,
  people,
  play,
  races,
  rules,
  trouble,
  type Action,
} from '../../support/scenario-histories.ts';
import type { Scenario, ReceivedNotification } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const REPEAT_MS = 30 * 60_000;

describe.each(LAW_VERSIONS)('by reducer version %i', (reducers) => {
  it('under one configuration a notification has the same content as the last one only after repeat_interval or an unknown outcome', async () => {
    await holdsFor(reducers, histories(calm, people, trouble), repeatedNotifications);
  });

  it('one notification is delivered once, unless the outcome of an attempt was unknown', async () => {
    await holdsFor(reducers, histories(calm, people, rules, trouble), notificationsDeliveredAgain);
  });

  it('every firing alert is notified to each integration of its receiver, whatever happened before', async () => {
    await holdsFor(reducers, histories(calm, people, rules, trouble), alertsThatNobodyHeardOf);
  });

  it('the alerts that fire according to the notifications are the alerts that really fire, whatever the outcomes of attempts (no silence, no reload)', async () => {
    await holdsFor(reducers, histories(calm, trouble), (scenario) =>
      falseBeliefs(scenario, scenario.notifications),
    );
  });

  it('and the same holds for a receiver that deduplicates by key', async () => {
    await holdsFor(reducers, histories(calm, trouble), (scenario) => {
      const keys = new Set<string>();
      const isFirst = ({ key }: ReceivedNotification): boolean =>
        !keys.has(key) && keys.add(key).has(key);
      return falseBeliefs(scenario, scenario.notifications.filter(isFirst));
    });
  });

  it('one key has one content and one receiver', async () => {
    await holdsFor(reducers, histories(calm, people, rules, trouble), keysThatSayTwoThings);
  });
});

const ALLOWING_FOR_RACES = LAW_VERSIONS.filter((version) => hasRule(version, 'overtaking'));

describe.each(ALLOWING_FOR_RACES)('with races, by reducer version %i', (reducers) => {
  it('no end is lost and nothing repeated when inputs and outcomes are folded between a decision and its entry', async () => {
    await holdsFor(reducers, histories(calm, trouble, races(calm)), (scenario) => [
      ...repeatedNotifications(scenario),
      ...falseBeliefs(scenario, scenario.notifications),
    ]);
  });

  it('everybody is notified, and once, when also silences and reloads are folded between them', async () => {
    await holdsFor(
      reducers,
      histories(calm, people, rules, trouble, races(calm, people, rules)),
      (scenario) =>
        [notificationsDeliveredAgain, alertsThatNobodyHeardOf, keysThatSayTwoThings].flatMap(
          (law) => law(scenario),
        ),
    );
  });
});

/** A law: returns its violations, as sentences, after all faults have ended. */
async function holdsFor(
  reducers: number,
  arbitrary: fc.Arbitrary<readonly Action[]>,
  objections: (scenario: Scenario) => readonly string[],
): Promise<void> {
  await fc.assert(
    fc.property(arbitrary, (actions) => {
      expect(objections(recover(play(actions, reducers)))).toEqual([]);
    }),
    { numRuns: reducers === REDUCERS_MAX ? thorough(1_000, 25) : thorough(200, 5) },
  );
}

/** The leader and the receivers work for long enough that every group has its tick. */
function recover(scenario: Scenario): Scenario {
  for (const integration of ['team/webhook[0]', 'team/webhook[1]', 'other/webhook[0]']) {
    scenario.answers(integration);
  }
  for (const [id] of entries(scenario.state.silences)) scenario.unsilence(id);
  return scenario.leads('node-last').wait('11m');
}

function repeatedNotifications(scenario: Scenario): readonly string[] {
  const last = new Map<string, ReceivedNotification>();
  return scenario.notifications.flatMap((notification, i) => {
    const place = `${notification.integration} ${notification.group}`;
    const before = last.get(place);
    last.set(place, notification);
    if (before === undefined || contentOf(before.alerts) !== contentOf(notification.alerts))
      return [];
    const isRepeat =
      notification.reason === 'repeat interval elapsed' && notification.at - before.at >= REPEAT_MS;
    return isRepeat || notification.uncertain ? [] : [`said again: ${scenario.notified()[i]}`];
  });
}

function contentOf(alerts: readonly NotifiedAlert[]): string {
  return alerts
    .map(({ fingerprint, startsAt, resolved }) => `${fingerprint} ${startsAt} ${resolved}`)
    .sort()
    .join();
}

function notificationsDeliveredAgain(scenario: Scenario): readonly string[] {
  const seen = new Set<string>();
  return scenario.notifications.flatMap(({ id, uncertain }, i) => {
    const isAgain = seen.has(id) && !uncertain;
    seen.add(id);
    return isAgain ? [`delivered again: ${scenario.notified()[i]}`] : [];
  });
}

function alertsThatNobodyHeardOf(scenario: Scenario): readonly string[] {
  const got = new Set(scenario.notifications.map(({ id }) => id));
  return [...entries(scenario.state.alerts)].flatMap(([fingerprint, alert]) => {
    if (alert.resolved || !isSettled(scenario, fingerprint)) return [];
    if (alert.groups.length === 0) return [`${fingerprint} is in no group`];
    return alert.groups.flatMap((key) => {
      const group = get(scenario.state.groups, key);
      if (group?.last?.muted.some((each) => each.fingerprint === fingerprint)) return [];
      const integrations = group?.receiver === 'team' ? 2 : 1;
      // A receiver must really have got what the state records as notified.
      const told = Object.values(group?.told ?? {}).filter(
        ({ firing, notification }) => firing.includes(fingerprint) && got.has(notification),
      );
      return told.length === integrations ? [] : [`${key} did not notify ${fingerprint}`];
    });
  });
}

/** For the first integration, which has `send_resolved`, after all its notifications. */
function falseBeliefs(
  scenario: Scenario,
  notifications: readonly ReceivedNotification[],
): readonly string[] {
  const believed = new Set<string>();
  for (const { integration, alerts } of notifications) {
    if (integration !== 'team/webhook[0]') continue;
    for (const { fingerprint, resolved } of alerts) {
      if (resolved) believed.delete(fingerprint);
      else believed.add(fingerprint);
    }
  }
  const alerts = [...entries(scenario.state.alerts)];
  const firing = new Set(alerts.flatMap(([key, { resolved }]) => (resolved ? [] : [key])));
  const told = scenario.notified().join(', ');
  return [...new Set([...firing, ...believed])].flatMap((fingerprint) => {
    if (!isSettled(scenario, fingerprint)) return [];
    if (!believed.has(fingerprint)) return [`${fingerprint} fires: ${told}`];
    return firing.has(fingerprint)
      ? []
      : [`${fingerprint} was never reported as resolved: ${told}`];
  });
}

function keysThatSayTwoThings(scenario: Scenario): readonly string[] {
  const said = new Map<string, string>();
  return scenario.notifications.flatMap(({ key, integration, alerts }, i) => {
    const content = `${integration} ${contentOf(alerts)}`;
    const before = said.get(key) ?? content;
    said.set(key, content);
    return before === content ? [] : [`other content under ${key}: ${scenario.notified()[i]}`];
  });
}

/** Whether an alert has not changed for longer than any group waits; true for a removed one. */
function isSettled(scenario: Scenario, fingerprint: string): boolean {
  const alert = get(scenario.state.alerts, fingerprint);
  return alert === undefined || alert.updatedAt + 6 * 60_000 <= scenario.now;
}
