/** A group that Alertmanager or Grafana sends as one event pages again when it has a new member. */

import { describe, it } from 'vitest';
import { GROUP_MEMBERS_MAX } from '../../../src/commands/input/intakes.ts';
import { pagerDuty, type Sent } from '../../io/connectors/intakes/kind-bodies.ts';
import { Site } from '../reload/site.ts';
import { FILE, play, type Step } from './play.ts';

type Jobs = readonly string[];
/** Writes the trigger for a group with these firing and resolved jobs. */
type Sender = (firing: Jobs, resolved?: Jobs) => Sent;

const title = (firing: Jobs): string => `[FIRING:${firing.length}] JobDown`;

/** Lists alerts as the default templates do. The annotation differs in each message. */
function listOf(jobs: Jobs, now: number, start = ''): string {
  const item = (job: string): string =>
    `${start}Labels:\n - alertname = JobDown\n - the job = ${job}\nAnnotations:\n - summary = Down at ${now}\nSource: \n`;
  return jobs.map(item).join('');
}

function inPagerDuty(details: (firing: Jobs, resolved: Jobs, now: number) => object): Sender {
  return (firing, resolved = []) =>
    (now) => {
      const payload = { summary: title(firing), custom_details: details(firing, resolved, now) };
      return { route: 'pagerduty', body: { event_action: 'trigger', dedup_key: 'group', payload } };
    };
}

function inOpsgenie(
  description: (firing: Jobs, resolved: Jobs, now: number) => string,
  message = title,
): Sender {
  return (firing, resolved = []) =>
    (now) => ({
      route: 'opsgenie',
      body: {
        alias: 'group',
        message: message(firing),
        description: description(firing, resolved, now),
      },
    });
}

const countsOf = (firing: Jobs, resolved: Jobs): object => ({
  num_firing: String(firing.length),
  num_resolved: String(resolved.length),
});
const itemsOf = (jobs: Jobs, now: number): readonly object[] =>
  jobs.map((job) => ({ labels: { alertname: 'JobDown', job }, annotations: { at: `${now}` } }));
const descriptionOf = (firing: Jobs, resolved: Jobs, now: number): string =>
  `[prod] \nAlerts Firing:\n${listOf(firing, now)}\nAlerts Resolved:\n${listOf(resolved, now)}`;

const alertmanager = inPagerDuty((firing, resolved, now) => ({
  firing: listOf(firing, now),
  resolved: listOf(resolved, now),
  ...countsOf(firing, resolved),
}));

const SENDERS: Readonly<Record<string, Sender>> = {
  "Alertmanager in PagerDuty's format": alertmanager,
  "a newer Alertmanager in PagerDuty's format": inPagerDuty((firing, resolved, now) => ({
    firing: itemsOf(firing, now),
    ...countsOf(firing, resolved),
  })),
  "Alertmanager in Opsgenie's format": inOpsgenie(descriptionOf),
  "Alertmanager in Opsgenie's format, with a title of its own": inOpsgenie(
    descriptionOf,
    () => 'Jobs are down',
  ),
  "Grafana in Opsgenie's format": inOpsgenie((firing, resolved, now) => {
    const list = (jobs: Jobs): string => listOf(jobs, now, `\nValue: A=${now}\n`);
    return `${title(firing)}\n\n**Firing**\n${list(firing)}\n\n**Resolved**\n${list(resolved)}`;
  }),
};

describe.each(Object.entries(SENDERS))('%s', (_, group) => {
  it('pages for a new member, whatever the number of members', () => {
    play(new Site(FILE), [
      [group(['blog', 'wiki']), 'pages 1'],
      [group(['checkout'], ['blog', 'wiki']), 'pages 1'],
      [group(['wiki'], ['checkout']), 'pages 1'],
      [group(['blog', 'wiki']), 'pages 1'],
    ]);
  });

  it('pages nobody if the group only shrinks, or its annotations or its order change', () => {
    play(new Site(FILE), [
      [group(['blog', 'shop', 'wiki']), 'pages 1'],
      [group(['wiki', 'blog', 'shop']), 'quiet 1'],
      [group(['wiki'], ['blog', 'shop']), 'quiet 1'],
      [group(['wiki']), 'quiet 1'],
    ]);
  });

  it('pages if the group returns with another member soon after its recovery', () => {
    const resolve = pagerDuty('resolve', 'group');
    const steps: readonly Step[] = [
      [group(['wiki']), 'pages 1'],
      [resolve, 'quiet 0'],
      [group(['wiki']), 'quiet 1'],
      [resolve, 'quiet 0'],
      [group(['checkout']), 'pages 1'],
    ];
    play(new Site(FILE), steps, { pause: '1m', ackMs: 8 * 3_600_000 });
  });
});

describe('a trigger that does not list all members', () => {
  it.each<readonly [string, Sender]>([
    ['has no list', inOpsgenie((firing) => firing.join(' and '))],
    ['lists only the first member', inOpsgenie((firing) => `${listOf(['a'], 0)}${firing.join()}`)],
    ['has only the numbers', inPagerDuty(countsOf)],
  ])('pages unless it repeats the last trigger, if it %s', (_, group) => {
    play(new Site(FILE), [
      [group(['a', 'b', 'c']), 'pages 1'],
      [group(['a', 'b', 'c']), 'quiet 1'],
      [group(['a', 'b', 'd'], ['c']), 'pages 1'],
      [group(['a', 'e'], ['b', 'd']), 'pages 1'],
    ]);
  });

  it('pages nobody if only a measurement in its text changes', () => {
    const group = inOpsgenie((firing) => `Disk is ${firing.join()} full`);
    play(new Site(FILE), [
      [group(['90%']), 'pages 1'],
      [group(['91.5%']), 'quiet 1'],
    ]);
  });

  it.for([
    ['Volume data-500GB is full', 'Volume data-100GB is full'],
    ['See /d?shard=%2212%22', 'See /d?shard=%2247%22'],
  ])('pages if a number in a name changes: %s', ([first, second]) => {
    const group = inOpsgenie((firing) => firing.join());
    play(new Site(FILE), [
      [group([first]), 'pages 1'],
      [group([second]), 'pages 1'],
    ]);
  });

  it('pages for any change of the members of a group that is too large to store', () => {
    const many = Array.from({ length: GROUP_MEMBERS_MAX }, (_, i) => `job-${i}`);
    play(new Site(FILE), [
      [alertmanager([...many, 'wiki']), 'pages 1'],
      [alertmanager([...many, 'wiki']), 'quiet 1'],
      [alertmanager([...many, 'checkout'], ['wiki']), 'pages 1'],
    ]);
  });
});

it('compares only the number of members until reducer version 13', () => {
  const site = new Site(FILE, 12);
  play(site, [
    [alertmanager(['blog', 'wiki']), 'pages 1'],
    [alertmanager(['checkout'], ['blog', 'wiki']), 'quiet 1'],
    [alertmanager(['checkout', 'wiki']), 'pages 1'],
  ]);
});

it('pages for no repeat after the upgrade to reducer version 13, and then compares members', () => {
  const site = new Site(FILE, 12);
  play(site, [[alertmanager(['wiki']), 'pages 1']]);
  play(site.append({ kind: 'reducers', version: 13 }), [
    [alertmanager(['wiki']), 'quiet 1'],
    [alertmanager(['checkout'], ['wiki']), 'pages 1'],
  ]);
});
