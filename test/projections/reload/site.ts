/**
 * A scenario with the on-call file of a small site. It records who got what by destination, since names and positions
 * change.
 */

import type { Config } from '../../../src/commands/config/config.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { recipientOf } from '../../../src/projections/fold/alerting/on-call/directory.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { Scenario, type ReceivedNotification } from '../../support/scenario.ts';
import { keyOf } from '../life-cycle/scenario.ts';

export const hook = (path: string, more = '') => `{url: 'http://127.0.0.1:1/${path}'${more}}`;
export const PUSH = hook('ana-push'),
  CALL = hook('ana-call', ', after: 3m');
export const PAGING_ROUTE = "{matchers: ['severity=critical'], escalation: ops}";

/** Step 1 is ana, who is called after three minutes. Step 2 follows after ten minutes, and round 2 after forty. */
export const FILE = `
global: {resolve_timeout: 1d}
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1m
  routes: [${PAGING_ROUTE}]
receivers:
  - {name: chat, webhook_configs: [${hook('chat-room')}]}
  - {name: mail, webhook_configs: [${hook('mail-box')}]}
people:
  - {name: ana, webhook_configs: [${PUSH}, ${CALL}]}
  - {name: ben, webhook_configs: [${hook('ben-push')}]}
  - {name: cem, webhook_configs: [${hook('cem-push')}]}
schedules:
  - {name: primary, rotations: [{people: [ana, cem], start: 2026-01-05T00:00, shift: 1h}]}
  - {name: second, rotations: [{people: [ben], start: 2026-01-05T00:00, shift: 1h}]}
escalations:
  - {name: ops, steps: [{notify: [primary], wait: 10m}, {notify: [second], wait: 30m}]}
`;

export const EVERYTHING = {
  ana: 'anna',
  ben: 'bernd',
  cem: 'can',
  chat: 'room',
  mail: 'post',
  primary: 'first',
  second: 'backup',
  ops: 'platform',
};

/** The text with each name replaced at once. Destinations, such as `ana-push`, stay. */
export function renamed(text: string, names: Readonly<Record<string, string>>): string {
  return text.replaceAll(/(?<![\w/-])[a-z]+(?![\w-])/g, (word) => names[word] ?? word);
}

/** Throws if the text lacks a part that is to be replaced. */
export function edited(text: string, ...edits: readonly (readonly [string, string])[]): string {
  return edits.reduce((each, [from, to]) => {
    if (!each.includes(from)) throw new Error(`the file has no ${from}`);
    return each.replace(from, to);
  }, text);
}

const models = new Map<string, Config>();

export function modelOf(text: string): Config {
  const known = models.get(text);
  if (known !== undefined) return known;
  const read = readConfig(text, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(`${JSON.stringify(read.problems)}\n${text}`);
  models.set(text, read.command.config);
  return read.command.config;
}

export const critical = (alertname: string, more: Record<string, string> = {}) => ({
  alertname,
  severity: 'critical',
  ...more,
});

export interface Message extends ReceivedNotification {
  /** The path of the URL, or the routing key. */
  readonly to: string;
  readonly groupKey: string;
}

export class Site extends Scenario {
  readonly messages: Message[] = [];

  constructor(text = FILE, reducers?: number, integrationTypes = ['webhook', 'pagerduty']) {
    super({
      config: null,
      integrationTypes,
      ...(reducers && { reducers }),
    });
    this.notifications.push = (sent) => {
      const { settings = '{}' } =
        recipientOf(configOf(this.state).command.config, sent.integration)?.integration ?? {};
      const { routing_key: key, url } = JSON.parse(settings) as Record<string, string>;
      const groupKey = get(this.state.notifications, sent.id)?.groupText ?? '';
      this.messages.push({ ...sent, to: key ?? url?.split('/').at(-1) ?? '', groupKey });
      return Array.prototype.push.call(this.notifications, sent);
    };
    this.reload(text);
  }

  reload(text: string): this {
    return this.config(modelOf(text));
  }

  resolve(labels: Record<string, string>): this {
    return this.push(labels, { from: '0:00', until: this.clock() });
  }

  acknowledge(labels: Record<string, string>, author = 'ana'): this {
    const about = { author, comment: '', durationMs: null, before: this.log.length + 1 };
    return this.append({ kind: 'ack', alerts: [keyOf(labels)], ...about });
  }

  override(schedule: string, person: string, spanMs = 3_600_000): this {
    const times = {
      startsAt: this.now,
      endsAt: this.now + spanMs,
      forgetAt: this.now + 2 * spanMs,
    };
    const about = { id: `o${this.log.length}`, author: 'ana', comment: '' };
    return this.append({ kind: 'override', schedule, person, ...times, ...about });
  }

  /** `10:00 ben-push escalation step: A -B`, where B has resolved. Messages of one instant are sorted. */
  ledger(from = ''): readonly string[] {
    const lines = this.messages.map(({ alerts, at, reason, to, uncertain }) => {
      const names = alerts.map(({ labels, resolved }) => (resolved ? '-' : '') + labels[1]);
      const text = `${to} ${reason}: ${names.toSorted().join(' ')}${uncertain ? ' (copy)' : ''}`;
      return { at, text };
    });
    return lines
      .toSorted((a, b) => a.at - b.at || (a.text < b.text ? -1 : 1))
      .filter(({ text }) => text.startsWith(from))
      .map(({ at, text }) => `${this.clock(at)} ${text}`);
  }
}
