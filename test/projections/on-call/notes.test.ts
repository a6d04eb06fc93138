/** Notes on alerts: how long they last, and their limits. */

import { expect, it } from 'vitest';
import {
  NOTES_SIZE_MAX,
  notesOf,
} from '../../../src/projections/fold/alerting/on-call/work/notes.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import type { Scenario } from '../../support/scenario.ts';
import {
  A,
  ack,
  scenarioOf,
  end,
  escalateCommand,
  fingerprintOf,
  holding,
  MINUTE,
  START,
} from './scenario.ts';

const note = (scenario: Scenario, text: string, alerts = [fingerprintOf(A)]) =>
  scenario.append({ kind: 'note', alerts, text, author: 'ana', before: 2 ** 40 });
const comment = (scenario: Scenario, author: string, text: string, alerts = [fingerprintOf(A)]) =>
  scenario.append({
    kind: 'ack',
    alerts,
    author,
    comment: text,
    durationMs: null,
    before: 2 ** 40,
  });
const texts = (scenario: Scenario, labels = A) =>
  notesOf(scenario.state, fingerprintOf(labels)).map(({ author, text }) => `${author}: ${text}`);

it('pages nobody', () => {
  const run = (act: (scenario: Scenario) => Scenario) =>
    act(scenarioOf().push(A).at('1:00')).at('1:00:00').notified();
  expect(run((scenario) => note(scenario, 'looking'))).toEqual(run((scenario) => scenario));
});

it('keeps the comment of an acknowledgement once, after Escalate, and also if somebody else was quicker', () => {
  const scenario = scenarioOf().push(A).at('1:00');
  comment(
    comment(comment(scenario, 'ana', 'the disk'), 'ana', 'the disk'),
    'ben',
    'no, the network',
  );
  expect(texts(scenario.append(escalateCommand(A)))).toEqual([
    'ana: the disk',
    'ben: no, the network',
  ]);
});

it('lasts across a dip, and ends with the firing', () => {
  const after = (clock: string) =>
    texts(
      end(ack(note(scenarioOf().push(A).at('1:00'), 'looking'), A), A)
        .at(clock)
        .push(A),
    );
  expect(after('25:00')).toEqual(['ana: looking']);
  expect(after('35:00')).toEqual([]);
});

it('ends with the firing although its sender keeps repeating the resolution', () => {
  const scenario = note(scenarioOf().push(A).at('1:00'), 'looking');
  for (let i = 0; i < 8; i++) end(scenario, A).wait('5m');
  expect(texts(scenario.push(A))).toEqual([]);
});

it('can be written just after the resolution, and leaves the state with its alert', () => {
  const scenario = note(end(scenarioOf().push(A).at('1:00'), A).at('5:00'), 'a restart fixed it');
  expect(texts(scenario)).toEqual(['ana: a restart fixed it']);
  expect([scenario.at('2:00:00').state.notes.size, scenario.state.facts.notesSize]).toEqual([
    0,
    undefined,
  ]);
});

it('keeps the newest 20 of an alert', () => {
  const scenario = scenarioOf().push(A);
  for (let i = 1; i <= 25; i++) note(scenario, String(i));
  expect([texts(scenario).length, texts(scenario)[0]]).toEqual([20, 'ana: 6']);
});

it('drops the notes on a storm first when the budget is full', () => {
  const storm = Array.from({ length: 300 }, (_, i) => ({ alertname: 'Storm', host: String(i) }));
  const scenario = note(scenarioOf().push(A), 'the oldest');
  const pushed = storm.map((each) => ({
    labels: Object.entries(each).flat(),
    annotations: [],
    startsAt: 0,
    endsAt: 0,
    generatorUrl: '',
  }));
  scenario.append({ kind: 'alerts', source: 'test', alerts: pushed });
  for (let i = 0; i < 14; i++)
    note(scenario.wait('1s'), String(i).padEnd(1_024, 'x'), storm.map(fingerprintOf));
  expect(scenario.state.facts.notesSize).toBeLessThanOrEqual(NOTES_SIZE_MAX);
  expect(texts(scenario)).toEqual(['ana: the oldest']);
  expect(notesOf(scenario.state, fingerprintOf(storm[0]!)).at(-1)?.text).toMatch(/^13x/);
});

it('withdraws a comment from the notes, the acknowledgement and the hold, and changes no page', () => {
  const run = (withdraws: boolean) => {
    const first = { ...A, instance: 'db-1' };
    const alerts = [fingerprintOf(first)];
    const scenario = scenarioOf(holding()).push(first).at('1:00');
    comment(note(scenario, 'looking', alerts), 'ana', 'the disk', alerts)
      .at('2:00')
      .push({ ...A, instance: 'db-2' })
      .at('3:00');
    const times = {
      incidentStartedAt: START,
      incidentEndedAt: START + 3 * MINUTE,
      writtenAt: START + MINUTE,
    };
    const written = { text: 'the disk', writtenBy: 'ana', writtenOn: alerts[0] };
    if (withdraws)
      scenario.append({
        kind: 'withdrawNote',
        labels: ['alertname', 'A', 'instance', 'db-1'],
        author: 'ana',
        ...times,
        ...written,
      });
    const { acks, groups, notes } = scenario.state;
    const rows = JSON.stringify([...entries(acks), ...entries(groups), ...entries(notes)]);
    return {
      copies: rows.split('the disk').length - 1,
      notes: texts(scenario, first),
      sent: scenario.at('3:00:00').notified(),
    };
  };
  const kept = run(false);
  const withdrawn = run(true);
  expect(kept.copies).toBe(4);
  expect(withdrawn).toEqual({ copies: 0, notes: ['ana: looking'], sent: kept.sent });
});
