/** The script of actions that both alerters get, each with its time in seconds since the start. */

export interface Timers {
  readonly interval: string;
  readonly repeat: string;
}

/**
 * Short, so that a minute holds some of each. No repeat is a multiple of its interval: then a few milliseconds
 * would decide which of two flushes repeats, in each of the alerters.
 */
const TIMERS: Timers = { interval: '5s', repeat: '18s' };

export function configuration(url: string, { interval, repeat }: Timers = TIMERS): string {
  return `
global: {resolve_timeout: 8s}
route:
  receiver: default
  group_by: [alertname]
  group_wait: 2s
  group_interval: ${interval}
  repeat_interval: ${repeat}
  routes:
    - {receiver: all, matchers: ['severity="critical"'], continue: true}
    - {receiver: pager, matchers: ['severity="critical"'], group_by: ['...'], group_wait: 1s}
    - {receiver: night, matchers: ['team="night"'], mute_time_intervals: [always]}
    - {receiver: quiet, matchers: ['team="quiet"']}
    - {receiver: slow, matchers: ['team="slow"']}
receivers:
  - {name: slow, webhook_configs: [{url: '${url}slow'}]}
  - {name: default, webhook_configs: [{url: '${url}'}]}
  - {name: all, webhook_configs: [{url: '${url}'}]}
  - {name: pager, webhook_configs: [{url: '${url}'}]}
  - {name: night, webhook_configs: [{url: '${url}'}]}
  - {name: quiet, webhook_configs: [{url: '${url}', send_resolved: false}]}
inhibit_rules:
  - {source_matchers: ['alertname="ClusterDown"'], target_matchers: ['scope="node"'], equal: [cluster]}
time_intervals:
  - {name: always, time_intervals: [{times: [{start_time: '00:00', end_time: '24:00'}]}]}
`;
}

export interface PushedAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly startedAgoS?: number;
  /** Seconds until it ends, 0 for now; after `resolve_timeout` when left out. */
  readonly endsInS?: number;
}

export interface Step {
  readonly at: number;
  readonly what: string;
  readonly push?: readonly PushedAlert[];
  readonly silence?: {
    readonly name: string;
    readonly matching: readonly [label: string, value: string];
    readonly seconds: number;
  };
  readonly expire?: string;
  readonly reload?: Timers;
}

const LONG = 600;

function alert(
  alertname: string,
  instance: string,
  labels: Readonly<Record<string, string>> = {},
  times: Omit<PushedAlert, 'labels'> = { endsInS: LONG },
): PushedAlert {
  return { labels: { alertname, instance, ...labels }, ...times };
}

const now = { endsInS: 0 };
const node = { scope: 'node', cluster: 'c1' };

export const END_S = 60;

export const STEPS: readonly Step[] = [
  {
    at: 0,
    what: 'alerts of each kind begin',
    push: [
      alert('Grows', 'a'),
      alert('Flaps', 'a'),
      alert('Brief', 'a'),
      alert('Critical', 'a', { severity: 'critical' }),
      alert('Critical', 'b', { severity: 'critical' }),
      alert('Muted', 'a', { team: 'night' }),
      alert('OneWay', 'a', { team: 'quiet' }),
      alert('Slow', 'a', { team: 'slow' }),
      alert('Old', 'a', {}, { startedAgoS: 300, endsInS: LONG }),
      alert('Forgotten', 'a', {}, {}),
      alert('Silenced', 'a', { team: 'web' }),
      alert('ClusterDown', 'c', { cluster: 'c1' }),
      alert('NodeDown', 'a', node),
      alert('NodeDown', 'other', { scope: 'node', cluster: 'c2' }),
    ],
  },
  {
    at: 1,
    what: 'one ends, one joins, before anybody is notified',
    push: [alert('Brief', 'a', {}, now), alert('Grows', 'b')],
  },
  { at: 4, what: 'one joins', push: [alert('Grows', 'c'), alert('Slow', 'b', { team: 'slow' })] },
  {
    at: 4.5,
    what: 'a silence begins',
    silence: { name: 'web', matching: ['team', 'web'], seconds: LONG },
  },
  {
    at: 5,
    what: 'one ends',
    push: [alert('Flaps', 'a', {}, now), alert('OneWay', 'a', { team: 'quiet' }, now)],
  },
  {
    at: 9,
    what: 'it comes back after its end was notified',
    push: [alert('Flaps', 'a'), alert('Slow', 'c', { team: 'slow' })],
  },
  {
    at: 14,
    what: 'it ends and comes back between two flushes',
    push: [alert('Flaps', 'a', {}, now)],
  },
  { at: 14.5, what: 'it is back', push: [alert('Flaps', 'a')] },
  {
    at: 16,
    what: 'what inhibited ends',
    push: [alert('ClusterDown', 'c', { cluster: 'c1' }, now)],
  },
  { at: 18, what: 'a silenced alert joins', push: [alert('Silenced', 'b', { team: 'web' })] },
  { at: 25, what: 'the silence is ended', expire: 'web' },
  {
    at: 29,
    what: 'some of a group end',
    push: [alert('Grows', 'a', {}, now), alert('Critical', 'a', { severity: 'critical' }, now)],
  },
  { at: 36, what: 'a reload makes the timers shorter', reload: { interval: '3s', repeat: '8s' } },
  {
    at: 48,
    what: 'all that is left of a group ends',
    push: [alert('Grows', 'b', {}, now), alert('Grows', 'c', {}, now)],
  },
];
