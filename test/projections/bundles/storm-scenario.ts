/** A scenario in which ana and ben have phones, and each problem is a group of its own. */

import type { Config, Integration, Receiver } from '../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { MINUTE } from '../on-call/scenario.ts';

export const SMS = 'ana/twilio[0]';

export function channel(type: string, settings: object = {}, more = {}): Integration {
  const all = JSON.stringify({ api_url: 'http://127.0.0.1:1/', ...settings });
  return { type, position: 0, sendResolved: false, settings: all, ...more };
}

export function phoneOf(name: string, more: Partial<Receiver> = {}): Receiver {
  return { name, isPerson: true, integrations: [channel('twilio', { type: 'sms' })], ...more };
}

export function stormConfig(ana: Partial<Receiver> = {}, more: Partial<Config> = {}): Config {
  const steps = ['ana', 'ben'].map((name) => ({ notify: [name], waitMs: 15 * MINUTE }));
  return config({
    resolveTimeoutMs: 24 * 60 * MINUTE,
    route: {
      ...route({ wait: '0s', interval: '5m', repeat: '4h' }),
      groupBy: ['alertname', 'host'],
      escalation: 'ops',
    },
    receivers: [
      { name: 'team', integrations: [] },
      receiver('backup'),
      phoneOf('ana', ana),
      phoneOf('ben'),
    ],
    escalations: [{ name: 'ops', steps }],
    ...more,
  });
}

export function stormScenario(model = stormConfig(), reducers?: number): Scenario {
  const integrationTypes = ['webhook', 'twilio', 'ntfy', 'pushover', 'telegram', 'email'];
  return new Scenario({ config: model, integrationTypes, ...(reducers && { reducers }) });
}

export const problem = (id: number, labels: object = {}): Record<string, string> => ({
  alertname: 'Down',
  severity: 'critical',
  host: `web-${id}`,
  ...labels,
});

/** Fires the problems from `first` up to `end` in one push. */
export function storm(
  scenario: Scenario,
  first: number,
  end: number,
  labels: object = {},
): Scenario {
  const alerts = Array.from({ length: end - first }, (_, i) => ({
    labels: labelsFrom(Object.entries(problem(first + i, labels))),
    annotations: [],
    startsAt: scenario.now,
    endsAt: 0,
    generatorUrl: '',
  }));
  return scenario.append({ kind: 'alerts', source: 'Prometheus', alerts });
}

/** What a phone got: `0:00 page` for a single message, `1:00 bundle of 7` for a bundle of seven notifications. */
export function got(scenario: Scenario, integration = SMS): readonly string[] {
  return scenario.notifications
    .filter((each) => each.integration === integration)
    .map(({ at, id, reason, uncertain }) => {
      const count = get(scenario.state.notifications, id)?.carries?.length;
      const what = reason === 'bundle' ? `bundle of ${count}` : 'page';
      return `${scenario.clock(at)} ${what}${uncertain ? ', marked' : ''}`;
    });
}

export const pages = (count: number, at: string): string[] => Array(count).fill(`${at} page`);

export const lastRow = (scenario: Scenario) =>
  get(scenario.state.notifications, scenario.notifications.at(-1).id);
