/**
 * A company that uses every kind of definition, and the random choices of its history. Each text that a redacted export
 * must hide contains `privat`, and each number of a phone or a chat contains `7654321`.
 */

import type { Command } from '../../../../src/commands/command.ts';
import type { DefinitionKind } from '../../../../src/commands/config/definitions.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { WantedChange } from '../../../../src/io/base/ports/definitions.ts';
import { readDefinition } from '../../../../src/io/config/definitions/read.ts';
import { configOf as appliedConfigOf } from '../../../../src/projections/fold/state/match/routing.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { commandsAt } from '../../../support/old-versions.ts';
import { ruleMonitors } from '../../../support/rule-groups.ts';
import { define } from '../../../support/scenario-definitions.ts';
import { Scenario } from '../../../support/scenario.ts';
import { configOf } from '../incident.ts';

export const TEXT = 'privat words';
export const ACTOR = { kind: 'user', name: 'privat-login' } as const;
export const HOSTS = ['privat-z', 'privat-m', 'privat-a'];

const URL = 'http://127.0.0.1:1/privat';
/** In many histories, several of these patterns match the same series, or none. */
const LOAD_PATTERNS = ['*', 'privat-*', 'privat-a*', 'privat-[ab]', 'privat-x*'].map(
  (host) => `privat.${host}.load`,
);
const MAIL = { from: 'privat@example.com', smarthost: '127.0.0.1:1' };
const START = '2026-01-04T00:00';
const CHANNEL_TYPES = ['webhook', 'twilio', 'ntfy', 'telegram', 'slack', 'email'];

/** The names with which the API's definitions begin, in the order in which they can be created. */
const FIRST_NAMES = {
  time_intervals: ['privat-hours'],
  receivers: ['privat-room', 'privat-desk'],
  people: ['privat-zoe', 'privat-max', 'privat-ana', 'privat-kim'],
  teams: ['privat-team'],
  schedules: ['privat-week', 'privat-day'],
  escalations: ['privat-pay', 'privat-ops'],
  subscriptions: ['privat-some', 'privat-rest'],
  checks: ['PrivatLoad', 'PrivatDisk'],
  heartbeats: ['privat-job', 'privat-cron'],
  intakes: ['privat-zabbix'],
  monitors: ['privat-probe'],
} satisfies Record<DefinitionKind, readonly string[]>;

export const DEFINED_KINDS = Object.keys(FIRST_NAMES) as readonly DefinitionKind[];

export class Company {
  readonly scenario: Scenario;
  readonly random: SeededRandom;

  constructor(seed: number, reducers: number) {
    this.random = new SeededRandom(seed);
    this.scenario = new Scenario({
      config: null,
      integrationTypes: CHANNEL_TYPES,
      reducers,
      skipsInvariants: true,
    });
    this.reload();
    for (const kind of DEFINED_KINDS) for (const name of FIRST_NAMES[kind]) this.save(kind, name);
  }

  one<const Item>(...items: readonly Item[]): Item {
    return items[Math.floor(this.random.next() * items.length)] as Item;
  }

  /** Returns the fields in half of the calls, and otherwise no fields. */
  maybe<Fields extends object>(fields: Fields): Partial<Fields> {
    return this.one<Partial<Fields>>(fields, {});
  }

  /** Returns one of the names that the API has now. */
  name(kind: DefinitionKind): string {
    const rows = [...entries(this.scenario.state.definitions)].filter(
      ([, row]) => row.kind === kind,
    );
    return this.one(...rows.map(([, { name }]) => name).sort()) ?? FIRST_NAMES[kind][0];
  }

  newName(): string {
    return `privat-${this.random.uuid().slice(0, 4)}`;
  }

  /** Appends what the cluster's reducer version allows of the commands. */
  append(...commands: readonly Command[]): void {
    this.scenario.append(...commandsAt(this.scenario.state.reducers.version, commands));
  }

  /** Applies a random form of the file. Some forms rename its receiver, its person or its policy. */
  reload(): void {
    const [chat, boss, policy] = ['chat', 'boss', 'policy'].map((name) =>
      this.one(`privat-${name}`, `privat-${name}`, `a-privat-${name}`),
    );
    const routes = [
      { matchers: ['host=~"privat-[az]"'], group_by: ['...'], continue: true },
      { matchers: ['alertname="PrivatRule"'], escalation: policy, group_wait: '0s' },
    ];
    const source = JSON.stringify({
      global: { resolve_timeout: '20m' },
      route: {
        receiver: chat,
        group_by: this.one(['alertname'], ['alertname'], ['alertname', 'host']),
        group_wait: '10s',
        group_interval: '2m',
        routes: this.one(routes, routes.toReversed(), routes.slice(1)),
      },
      receivers: [{ name: chat, webhook_configs: [{ url: URL }] }],
      people: [{ name: boss, webhook_configs: [{ url: `${URL}/boss` }] }],
      escalations: [{ name: policy, steps: [{ notify: [boss], wait: '5m' }] }],
      inhibit_rules: [
        { source_matchers: ['alertname="PrivatDown"'], target_matchers: ['severity=warning'] },
      ],
      checks: [
        { name: 'PrivatSilent', series: this.one(...LOAD_PATTERNS), missing: '6m' },
        {
          name: 'PrivatFails',
          series: 'tocsin.delivery_failures;integration=privat-[az]*',
          above: 30,
        },
      ],
      ...this.maybe({ delivery_failures: { receiver: chat, after: '1m' } }),
    });
    const monitors = ruleMonitors('1m', { name: 'PrivatRule', expr: 'privat == 0' });
    const config = { ...configOf(source), monitors };
    const origin = '/privat.yml';
    this.append({ kind: 'config', origin, source, externalUrl: URL, config, actor: ACTOR });
  }

  /** Creates or replaces a definition with a random form. */
  save(kind: DefinitionKind, name: string): void {
    this.change([{ kind, name, value: this.#form(kind, name) }]);
  }

  /** Appends the changes as one command, unless the API would refuse them before they reach the log. */
  change(wanted: readonly WantedChange[]): void {
    const { state } = this.scenario;
    const namesOf = (isGoing: boolean) =>
      Object.fromEntries(
        DEFINED_KINDS.map((kind) => [
          kind,
          wanted
            .filter((each) => each.kind === kind && (each.value === null) === isGoing)
            .map(({ name }) => name),
        ]),
      );
    const applied = appliedConfigOf(state).command;
    const context = { applied, classicNames: false, coming: namesOf(false), going: namesOf(true) };
    const changes = wanted.flatMap(({ kind, name, renamedTo, successor, value }) => {
      const change = { kind, name, expected: null, ...(successor !== undefined && { successor }) };
      if (value === null)
        return { ...change, definition: null, ...(renamedTo !== undefined && { renamedTo }) };
      const read = readDefinition(kind, name, JSON.stringify(value), context);
      return read.ok ? { ...change, definition: read.definition } : [];
    });
    if (changes.length < wanted.length) return;
    this.append({ ...define(...changes), request: this.random.uuid(), actor: ACTOR });
  }

  /** Like `maybe`, for keys that need reducer version 11. */
  #maybeNew(fields: object): object {
    return this.scenario.state.reducers.version >= 11 ? this.maybe(fields) : {};
  }

  #form(kind: DefinitionKind, name: string): object {
    const person = (): string => this.name('people');
    const fallback = this.name('receivers');
    const team = this.#maybeNew({ team: this.name('teams') });
    const annotations = { summary: TEXT, ...this.maybe({ hosted_graphite_id: 'privat-id' }) };
    const texts = { labels: { owner: 'privat-owner' }, annotations };
    const routes = this.maybe({
      routes: [{ receiver: this.name('receivers'), escalation: this.name('escalations') }],
    });
    const key = `privat-key-of-${name}-0123456789`;
    const forms: Record<DefinitionKind, () => object> = {
      time_intervals: () => ({
        time_intervals: [
          { times: [{ start_time: this.one('00:05', '00:15'), end_time: '00:25' }] },
        ],
      }),
      receivers: () => ({
        ...this.one(
          { webhook_configs: [{ url: `${URL}/${name}` }] },
          { email_configs: [{ ...MAIL, to: `${name}@example.com`, send_acknowledged: true }] },
          { slack_configs: [{ app_url: URL, app_token: 'privat', channel: name }] },
        ),
        ...this.maybe({ digest: { limit: 1, per: '3m', except: ['host="privat-a"'] } }),
        ...(name !== fallback && this.maybe({ fallback, deliver_within: '1m' })),
      }),
      people: () => this.#person(name),
      teams: () => ({ people: [person()], groups: ['privat-group'] }),
      schedules: () => ({
        rotations: [
          {
            people: this.one(
              [person(), person()],
              [person(), [...new Set([person(), person()])]],
              [person()],
            ),
            start: START,
            shift: this.one('1h', '1d'),
            ...this.one({}, {}, { mute_time_intervals: [this.name('time_intervals')] }),
          },
        ],
        ...this.maybe({ gaps: { warn_before: '1h' } }),
        ...this.#maybeNew({ announce: { receiver: this.name('receivers') } }),
        ...team,
      }),
      escalations: () => ({
        steps: [
          {
            notify: [...new Set([this.one(this.name('schedules'), person()), person()])],
            wait: '2m',
          },
          { notify: [person(), this.name('receivers')], wait: '10m' },
        ],
        ...this.maybe({ ack_hold: '30m' }),
        ...this.one({}, {}, {}, { urgency: 'low' }),
        ...this.#maybeNew({ ack_timeout: '10m' }),
        ...team,
      }),
      subscriptions: () => ({
        matchers: [this.one('severity="critical"', 'host=~"privat-[mz]"', 'alertname=~".+"')],
        escalation: this.name('escalations'),
        group_by: this.one(['alertname'], ['...']),
        ...this.maybe({ receiver: this.name('receivers') }),
        ...this.one({}, {}, { mute_time_intervals: [this.name('time_intervals')] }),
        ...this.#maybeNew({ otherwise: true }),
        ...team,
      }),
      checks: () => ({
        ...this.one(
          { series: this.one(...LOAD_PATTERNS), above: 90, for: this.one('0s', '1m') },
          { series: 'privat.privat-{a,z}.*', above: { warning: 50, critical: 90 } },
          { series: { privat_in: 'privat.<host>.load' }, value: 'max(privat_in, 1m)', above: 90 },
        ),
        ...texts,
        ...routes,
        ...team,
      }),
      heartbeats: () => ({
        ...this.one({ interval: '5m' }, { cron: '*/10 * * * *', location: 'UTC' }),
        grace: '1m',
        ...this.maybe({ key }),
        ...texts,
        ...routes,
      }),
      intakes: () => ({ key, close_after: '1h', ...routes, ...team }),
      monitors: () => ({ http: { url: URL } }),
    };
    return forms[kind]();
  }

  #person(name: string): object {
    const number = `7654321${Buffer.from(name).reduce((sum, byte) => sum + byte, 0)}`;
    const told = this.maybe({ send_acknowledged: true });
    const account = { api_url: URL, account_sid: `AC${'7654321'.padEnd(32, '0')}` };
    const sms = {
      ...account,
      auth_token: 'privat',
      from: '+4976543210',
      to: `+49${number}`,
      ...told,
    };
    const mail = { ...MAIL, to: `${name}@example.com`, ...told };
    return {
      ...this.one(
        { twilio_configs: [sms] },
        {
          twilio_configs: [
            sms,
            { ...sms, type: 'call', after: '1m', send_acknowledged: undefined },
          ],
        },
        {
          ntfy_configs: [
            { api_url: URL, topic: name, token: this.one('privat-1', 'privat-2'), ...told },
          ],
        },
        { ntfy_configs: [{ api_url: URL, topic: name, title: TEXT, send_resolved: true }] },
        { telegram_configs: [{ api_url: URL, bot_token: 'privat', chat_id: Number(number) }] },
      ),
      ...this.maybe({ email_configs: [mail] }),
      ...this.maybe({ shift_notice: '20m' }),
      ...this.maybe({ email: mail.to, slack_id: `U${number}`, telegram_id: number }),
      ...this.#maybeNew({ login: `${name}-login` }),
    };
  }
}
