/** The people and times of a report equal the ledger of what the receivers got, also for responders. */

import { expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { incidentMarkdown } from '../../../../src/io/service/api/incident-markdown.ts';
import type { IncidentDocument } from '../../../../src/io/service/api/incident.ts';
import { end, fingerprintOf } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { SEED } from '../../../support/seed.ts';
import { scenarioWith } from '../incident.ts';
import { acknowledge, down } from '../incidents/company.ts';
import { documentOf, idOf, linesOf } from './opening.ts';

const PEOPLE = ['ana', 'ben', 'cy', 'dan', 'eve'];
const FILE = `
global: {resolve_timeout: 30d}
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 20s, repeat_interval: 5d}
receivers: [{name: chat}]
people: [${PEOPLE.map((name) => `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}`).join()}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 10m}, {notify: [ben], wait: 4h}]}
  - {name: experts, steps: [{notify: [cy], wait: 5m}, {notify: [dan], wait: 4h}]}
`;
const LIVES = 12;

const failing = (scenario: Scenario, person: string, attempts: number): Scenario =>
  scenario.answers(person, ...Array.from({ length: attempts }, () => 503));
const requestTo = (to: string) => ({
  alertname: 'TocsinPage',
  id: '1',
  incident: idOf(down('h1')),
  to,
});

function askForHelp(scenario: Scenario, to: string): Scenario {
  const labels = labelsFrom(Object.entries(requestTo(to)));
  return scenario.append({ kind: 'page', labels, to, summary: 'Help', author: 'ana' });
}

interface Answer {
  readonly by: string;
  readonly at: number;
}

/** Returns, from the receivers' side, when each person first got a page about an alert, and when that person answered. */
function ledgerOf({ notifications }: Scenario, labels: object, answer: Answer | undefined) {
  const text = (at: number | undefined) => (at === undefined ? null : new Date(at).toISOString());
  return PEOPLE.flatMap((person) => {
    const page = notifications.find(
      ({ alerts, at, integration }) =>
        integration.startsWith(`${person}/`) &&
        at <= (answer?.at ?? Infinity) &&
        alerts.some((each) => each.fingerprint === fingerprintOf(labels) && !each.resolved),
    );
    const pagedAt = text(page?.at);
    const answers = answer?.by === person ? [{ at: text(answer.at), pagedAt }] : [];
    return pagedAt === null && answers.length === 0 ? [] : [{ person, pagedAt, answers }];
  });
}

const reportedIn = (people: IncidentDocument['people']) =>
  people
    .filter(({ answers, pagedAt }) => pagedAt !== null || answers.length > 0)
    .map(({ answers, pagedAt, person }) => ({
      person,
      pagedAt,
      answers: answers.map((each) => ({ at: each.at, pagedAt: each.pagedAt })),
    }))
    .sort((a, b) => a.person.localeCompare(b.person));

it.for(Array.from({ length: LIVES }, (_, i) => SEED + i))(
  'names the people and times that the receivers saw, in the life %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const below = (limit: number): number => Math.floor(random.next() * limit);
    const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)]!;
    const scenario = scenarioWith(FILE);
    const failures = new Map(PEOPLE.map((person) => [person, pick([0, 0, 8, 11])]));
    for (const [person, attempts] of failures) failing(scenario, person, attempts);
    // A silenced host of the same group, which must change nothing.
    if (pick([true, false]))
      scenario.silence('s', ['host="old"'], { until: '9:00:00' }).push(down('old'));
    scenario.at('1:00').push(down('h1'));
    const asked = pick([['experts'], ['eve'], ['eve', 'experts']]);
    for (const to of asked) askForHelp(scenario.wait(`${1 + below(200)}s`), to);
    const answers = new Map<string, Answer>();
    for (const labels of [...asked.map(requestTo), down('h1')]) {
      if (below(4) === 0) continue;
      const by = pick(PEOPLE);
      acknowledge(scenario.wait(`${200 + below(400)}s`), labels, by);
      answers.set(fingerprintOf(labels), { by, at: scenario.now });
    }
    const ledger = (labels: object) =>
      ledgerOf(scenario, labels, answers.get(fingerprintOf(labels)));

    const incident = await documentOf(end(scenario.wait('20m'), down('h1')).wait('1m'));

    expect(reportedIn(incident.people)).toEqual(ledger(down('h1')));
    expect(incident.responders.map(({ people, to }) => [to, reportedIn(people)])).toEqual(
      asked.map((to) => [to, ledger(requestTo(to))]),
    );
    expect(incident.endedAt).toBe(new Date(scenario.now - 60_000).toISOString());
    for (const { failedAt, pagedAt, person } of incident.responders.flatMap((each) => each.people))
      expect(pagedAt === null || (failedAt !== null) === failures.get(person)! > 0).toBe(true);
  },
);

it("times a responder's answer from the delivery, and tells the failed attempts", async () => {
  const scenario = failing(scenarioWith(FILE), 'cy', 500).at('1:00').push(down('h1'));
  acknowledge(askForHelp(scenario.at('2:00'), 'experts').at('7:19'), requestTo('experts'), 'dan');

  const incident = await documentOf(scenario.at('8:00'));

  const markdown = incidentMarkdown(incident, { zone: null });
  expect(markdown).toContain('Paging failed: cy could not be reached');
  expect(markdown).toMatch(
    /\| dan \| 00:07:00 by webhook.*\(ana asked experts for help at 00:02:00\) \| acknowledged at 00:07:19, 19s after the page \|/,
  );
  expect(linesOf(incident).filter((line) => line.includes('help'))).toMatchInlineSnapshot(`
    [
      "02:00 ana asked experts for help",
      "02:00 for the request for help, cy was not reached by webhook: 503 (64 attempts)",
      "07:00 for the request for help, dan was paged by webhook (step 2)",
      "07:19 dan answered the request for help",
    ]
  `);
});

it('does not credit a responder with the acknowledgement of the person who asked', async () => {
  const scenario = askForHelp(scenarioWith(FILE).at('1:00').push(down('h1')).at('2:00'), 'eve');

  const incident = await documentOf(acknowledge(scenario.at('3:00'), requestTo('eve'), 'ana'));

  const markdown = incidentMarkdown(incident, { zone: null });
  expect(markdown).toMatch(/\| eve \| 00:02:00 .* \| none \|/);
  expect(markdown).toMatch(
    /\| ana \|.*\n\|  \| no \(ana asked eve .* \| acknowledged at 00:03:00 \|/,
  );
});
