/**
 * Describes the company: its configuration file, and the definitions that its teams have made in the web interface.
 * Schedules, policies and subscriptions are what the guided setup makes, narrowed to the label `team`.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';

export interface Team {
  readonly name: string;
  readonly zone: string;
  /** The present members, in the order of their turns. */
  people: readonly string[];
}

/** A definition as a client sends it to the API. A null `value` deletes the definition. */
export interface Draft {
  readonly kind: DefinitionKind;
  readonly name: string;
  readonly value: object | null;
}

/** A cron job, which pings a heartbeat. */
export interface Job {
  readonly job: string;
  readonly intervalMs: number;
  readonly severity: string;
}

export interface FileSettings {
  readonly receiverUrl: string;
  /** A threshold that no reading reaches, so that editing it changes no alert. */
  readonly diskFullAbove: number;
  /** Whether the groups of alerts that are not critical have a long `group_interval`. */
  readonly hasSlowGroups: boolean;
}

export const CONFIG_FILE = 'tocsin.yml';

/** The team whose chat is in step 1 of its policies. The chats of the other teams are receivers of the routing tree. */
const TEAM_WITH_CHAT = 'search';
const SLOW_INTERVAL = '2h';
/**
 * The fourth shift of each schedule begins at the full hour that is nearest to this time after the start of the story. The
 * sample has no incident within 90 minutes of its two shift changes, so neither that rounding nor daylight saving time
 * changes who is paged.
 */
const FOURTH_SHIFT_AFTER_MS = 9 * DAY_MS + 14 * HOUR_MS;
const NEWCOMERS = ['zoe', 'abe', 'bea', 'cyd', 'dov', 'eva', 'flo', 'gil', 'hal', 'ida'];
const NOT_ON_PURPOSE = 'alertname!~"Watchdog|DeadMansSwitch|DemoWaveHigh"';

export function foundingTeams(): readonly Team[] {
  return (
    [
      ['platform', 'Europe/Berlin', 'ana ben cem dia eli fay gus'],
      ['payments', 'Europe/Lisbon', 'hana ivo jun kai lea mia'],
      ['storage', 'America/New_York', 'noa oli pia quin raj sam'],
      ['search', 'Asia/Kolkata', 'tia uma vic wen xia yan'],
    ] as const
  ).map(([name, zone, people]) => ({ name, zone, people: people.split(' ') }));
}

/** Returns the name of a new person, after `count` other people have joined. No name is used twice. */
export function newcomerName(count: number): string {
  const round = Math.floor(count / NEWCOMERS.length);
  return `${NEWCOMERS[count % NEWCOMERS.length]}${round === 0 ? '' : round + 1}`;
}

export function configText(teams: readonly Team[], settings: FileSettings): string {
  const { diskFullAbove, hasSlowGroups, receiverUrl } = settings;
  const interval = hasSlowGroups ? `, group_interval: ${SLOW_INTERVAL}` : '';
  const route = ({ name }: Team): string => `    - matchers: ['team="${name}"']
      receiver: ${name === TEAM_WITH_CHAT ? 'company' : name}-chat
      routes: [{matchers: ['severity!="critical"']${interval}}]`;
  const chat = (name: string): string =>
    `  - {name: ${name}-chat, webhook_configs: [{url: '${receiverUrl}/chat/${name}'${name === TEAM_WITH_CHAT ? ', send_acknowledged: true' : ''}}]}`;
  return `route:
  receiver: company-chat
  group_by: [alertname]
  routes:
${teams.map(route).join('\n')}
receivers:
${['company', ...teams.map(({ name }) => name)].map(chat).join('\n')}
inhibit_rules:
  - source_matchers: ['alertname="HostDown"']
    target_matchers: ['severity="warning"']
    equal: [instance]
checks:
  - name: FleetCpuHigh
    series: 'fleet.*.cpu'
    value: avg(series, 5m)
    above: 90
    severity: warning
    labels: {team: platform}
  - name: FleetMemoryHigh
    series: 'fleet.*.memory'
    above: 95
    for: 5m
    severity: warning
    labels: {team: platform}
  - name: FleetDiskFull
    series: 'fleet.*.disk'
    above: ${diskFullAbove}
    severity: critical
    labels: {team: storage}
`;
}

export function personDraft(name: string, receiverUrl: string): Draft {
  const channel = { api_url: receiverUrl, topic: `pages-of-${name}` };
  return { kind: 'people', name, value: { email: `${name}@example.com`, ntfy_configs: [channel] } };
}

export function teamDraft({ name, people }: Team): Draft {
  return { kind: 'teams', name, value: { people } };
}

/**
 * Returns the two schedules of a team. Their weekly shifts follow the start of the story, and not the calendar, so that
 * each incident pages the same people on every date.
 */
export function scheduleDrafts({ name, people, zone }: Team, beginsAt: number): readonly Draft[] {
  const fourthShiftAt = beginsAt + FOURTH_SHIFT_AFTER_MS;
  const localStart = fourthShiftAt + offsetAt(fourthShiftAt, zone) - 3 * 7 * DAY_MS;
  const start = new Date(Math.round(localStart / HOUR_MS) * HOUR_MS)
    .toISOString()
    .replace(/:[\d.]+Z$/, '');
  return ['primary', 'secondary'].map((role, ahead) => {
    const turns = [...people.slice(ahead), ...people.slice(0, ahead)];
    const value = { location: zone, rotations: [{ people: turns, start, shift: '1w' }] };
    const backup = role === 'secondary' && { backs_up: `${name}-primary` };
    return { kind: 'schedules', name: `${name}-${role}`, value: { ...value, ...backup } };
  });
}

/** Returns a team's policies and subscriptions: critical alerts page, and warnings arrive without a sound. */
export function pagingDrafts({ name: team }: Team, hasSlowGroups: boolean): readonly Draft[] {
  const chats = team === TEAM_WITH_CHAT ? [`${team}-chat`] : [];
  const step = (role: string, wait: string): object => ({
    notify: [`${team}-${role}`, ...(role === 'primary' ? chats : [])],
    wait,
  });
  const subscribed = (name: string, severity: string, policy: object): readonly Draft[] => {
    const matchers = [`severity="${severity}"`, NOT_ON_PURPOSE, `team="${team}"`];
    const interval = hasSlowGroups && severity !== 'critical' && { group_interval: SLOW_INTERVAL };
    return [
      { kind: 'escalations', name, value: policy },
      { kind: 'subscriptions', name, value: { matchers, escalation: name, ...interval } },
    ];
  };
  const steps = [step('primary', '15m'), step('secondary', '15m')];
  return [
    ...subscribed(`${team}-on-call`, 'critical', { ack_hold: '1h', steps }),
    ...subscribed(`${team}-can-wait`, 'warning', {
      urgency: 'low',
      steps: [step('primary', '4h')],
    }),
  ];
}

export function checkDraft({ name: team }: Team, above: number): Draft {
  const value = {
    series: `queues.${team}.*.depth`,
    above,
    for: '2m',
    severity: 'critical',
    labels: { team },
    annotations: { summary: '{{ $labels.series }} holds {{ $value }} jobs' },
  };
  return { kind: 'checks', name: `${team}-backlog`, value };
}

/** Returns the check, the intake and the heartbeats of a team. */
export function sourceDrafts(team: Team, jobs: readonly Job[]): readonly Draft[] {
  const keyed = (kind: DefinitionKind, suffix: string, keys: object): Draft => {
    const name = `${team.name}-${suffix}`;
    const key = `the-secret-key-of-${name}`;
    return { kind, name, value: { key, labels: { team: team.name }, ...keys } };
  };
  return [
    checkDraft(team, 500),
    keyed('intakes', 'probes', {}),
    ...jobs.map(({ intervalMs, job, severity }) =>
      keyed('heartbeats', job, { interval: `${intervalMs / MINUTE_MS}m`, grace: '2m', severity }),
    ),
  ];
}
