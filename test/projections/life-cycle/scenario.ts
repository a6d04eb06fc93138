/** A scenario whose configurations are written as in the file. */

import { fingerprint, labelsFrom, labelsText } from '../../../src/commands/labels.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import type { Scenario } from '../../support/scenario.ts';

const hook = (name: string) => `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}`;

/** `sections` are added to a tree that gives each label set its own group, unless they have a `route`. */
export function fileOf(sections: string) {
  const route = "route: {receiver: team, group_by: ['...'], group_wait: 0s, group_interval: 10s}";
  const text = [
    /^route:/m.test(sections) ? '' : route,
    `receivers: [${['team', 'own'].map(hook).join(', ')}]`,
    sections,
  ].join('\n');
  const read = readConfig(text, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command.config;
}

export const checks = (...items: readonly string[]) =>
  fileOf(`checks: [${items.map((each) => `{${each}}`).join(', ')}]`);

export const keyOf = (labels: Record<string, string>) =>
  fingerprint(labelsFrom(Object.entries(labels)));

/** The labels of the firing alerts. */
export const firing = (scenario: Scenario) =>
  scenario
    .firing()
    .map(({ labels }) => labelsText(labelsFrom(Object.entries(labels))))
    .toSorted();

/** Each alert that some notification has as resolved, with the receiver. */
export const resolutions = (scenario: Scenario) =>
  scenario.notifications.flatMap(({ alerts, integration }) =>
    alerts
      .filter(({ resolved }) => resolved)
      .map(({ labels }) => `${integration.split('/')[0]} ${labelsText(labels)}`),
  );

/** Each alert that some notification has as firing, once for each receiver. */
export const pages = (scenario: Scenario) => [
  ...new Set(
    scenario.notifications.flatMap(({ alerts, integration }) =>
      alerts
        .filter(({ resolved }) => !resolved)
        .map(({ labels }) => `${integration.split('/')[0]} ${labelsText(labels)}`),
    ),
  ),
];

/** Sends the same readings every ten seconds. */
export function feed(scenario: Scenario, values: Record<string, number>, times: number): Scenario {
  for (let i = 0; i < times; i++) scenario.wait('10s').readings(values);
  return scenario;
}

export function acknowledge(scenario: Scenario, labels: Record<string, string>): Scenario {
  const about = { author: 'alice', comment: '', durationMs: null, before: scenario.log.length + 1 };
  return scenario.append({ kind: 'ack', alerts: [keyOf(labels)], ...about });
}
