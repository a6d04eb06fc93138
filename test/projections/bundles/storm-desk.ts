/** A desk at which ana and ben have phones, and each problem is a group of its own. */

import type { Config, Integration, Receiver } from '../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { get } from '../../../src/projections/state/store/table.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Desk } from '../../support/scenario.ts';
import { MINUTE } from '../on-call/desk.ts';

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
      groupBy: ['alertname', 'id'],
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

export function stormDesk(model = stormConfig(), reducers?: number): Desk {
  const integrationTypes = ['webhook', 'twilio', 'ntfy', 'pushover', 'telegram', 'email'];
  return new Desk({ config: model, integrationTypes, ...(reducers && { reducers }) });
}

export const problem = (id: number, labels: object = {}): Record<string, string> => ({
  alertname: 'Down',
  severity: 'critical',
  id: String(id),
  ...labels,
});

/** Fires the problems from `first` up to `end` in one push. */
export function storm(desk: Desk, first: number, end: number, labels: object = {}): Desk {
  const alerts = Array.from({ length: end - first }, (_, i) => ({
    labels: labelsFrom(Object.entries(problem(first + i, labels))),
    annotations: [],
    startsAt: desk.now,
    endsAt: 0,
    generatorUrl: '',
  }));
  return desk.append({ kind: 'alerts', source: 'Prometheus', alerts });
}

/** What a phone got: `0:00 page` for a single message, `1:00 bundle of 7` for a bundle of seven notifications. */
export function got(desk: Desk, integration = SMS): readonly string[] {
  return desk.notifications
    .filter((each) => each.integration === integration)
    .map(({ at, id, reason, uncertain }) => {
      const count = get(desk.state.notifications, id)?.carries?.length;
      const what = reason === 'bundle' ? `bundle of ${count}` : 'page';
      return `${desk.clock(at)} ${what}${uncertain ? ', marked' : ''}`;
    });
}

export const pages = (count: number, at: string): string[] => Array(count).fill(`${at} page`);

export const lastRow = (desk: Desk) => get(desk.state.notifications, desk.notifications.at(-1).id);
