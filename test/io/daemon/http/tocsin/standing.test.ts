/** On generated lives of alerts, each list, page and message says the same about how each alert stands. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fingerprint, labelsFrom } from '../../../../../src/commands/labels.ts';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { coverageOf } from '../../../../../src/io/daemon/answers/coverage.ts';
import { momentOf, viewOf } from '../../../../../src/io/daemon/answers/message-view.ts';
import { verifyToken } from '../../../../../src/io/daemon/answers/verify.ts';
import { bundlePage } from '../../../../../src/io/daemon/http/ack-link/bundle-page.ts';
import { ackPage, type PageData } from '../../../../../src/io/daemon/http/ack-link/page.ts';
import { stateChanges } from '../../../../../src/io/daemon/http/tocsin/state-changes.ts';
import type { AckAnswer } from '../../../../../src/io/service/api/acks.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import type { AlertAnswer } from '../../../../../src/io/service/api/alertmanager.ts';
import { STANDING_KINDS } from '../../../../../src/io/service/api/standing.ts';
import { nextSteps } from '../../../../../src/io/service/queries/on-call/next-steps.ts';
import { rowOf } from '../../../../../src/io/web/views/alerts/list/rows.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { thorough } from '../../../../support/thorough.ts';
import { ANA, PhoneHarness } from '../../answers/phone/phone-harness.ts';

const MINUTE = 60_000;
const HOSTS = ['web-1', 'web-2', 'web-3', 'web-4'];

/** `RackDown` inhibits `HostDown` on its host. The route of web-4 is muted from ten minutes after the start. */
const withMuting = (source: string): string =>
  `${source
    .replace('{name: ops,', '{name: ops, ack_hold: 1h,')
    .replace(
      'escalation: ops}',
      `escalation: ops, group_interval: 1m, routes: [{matchers: ['host="web-4"'], mute_time_intervals: [lunch]}]}`,
    )}
global: {resolve_timeout: 100h}
time_intervals: [{name: lunch, time_intervals: [{times: [{start_time: '12:10', end_time: '12:40'}]}]}]
inhibit_rules: [{source_matchers: ['alertname="RackDown"'], target_matchers: ['alertname="HostDown"'], equal: [host]}]`;

const labelsOf = (host: string, alertname = 'HostDown') => ({ alertname, host });
const printOf = (host: string): string => fingerprint(labelsFrom(Object.entries(labelsOf(host))));

type Step = (phone: PhoneHarness, host: string) => unknown;

const inMinutes = ({ harness }: PhoneHarness, minutes: number): string =>
  new Date(harness.clock.now() + minutes * MINUTE).toISOString();
const push = (phone: PhoneHarness, labels: object, minutes: number) =>
  phone.harness.post('/api/v2/alerts', [{ labels, endsAt: inMinutes(phone, minutes) }]);

const STEPS = {
  fire: (phone, host) => push(phone, labelsOf(host), 1_000),
  resolve: (phone, host) => push(phone, labelsOf(host), 0),
  inhibit: (phone, host) => push(phone, labelsOf(host, 'RackDown'), 20),
  acknowledge: ({ harness }, host) =>
    harness.post('/tocsin/v1/acks', { alerts: [printOf(host)], author: 'ana' }),
  unacknowledge: ({ harness }, host) =>
    harness.request(`/tocsin/v1/acks/${printOf(host)}`, { method: 'DELETE' }),
  silence: (phone, host) =>
    phone.harness.post('/api/v2/silences', {
      matchers: [{ name: 'host', value: host, isRegex: false }],
      startsAt: inMinutes(phone, 0),
      endsAt: inMinutes(phone, 15),
      createdBy: 'cy',
      comment: 'maintenance',
    }),
  wait: ({ harness }) => harness.clock.advance(10 * MINUTE),
} satisfies Record<string, Step>;

type Life = readonly (readonly [step: keyof typeof STEPS, host: string])[];

/** Every run has this life, so that no seed misses a kind or a combination. */
const EVERY_KIND: Life = [
  ['acknowledge', 'web-1'],
  ['fire', 'web-2'],
  ['silence', 'web-2'],
  ['inhibit', 'web-1'],
  ['silence', 'web-1'],
  ['unacknowledge', 'web-1'],
  ['inhibit', 'web-3'],
  ['fire', 'web-3'],
  ['fire', 'web-4'],
  ['wait', 'web-1'],
  ['resolve', 'web-2'],
];

/** Works out the kind from two older answers of the API, which know nothing of standings. */
function expectedKind(alert: AlertAnswer | undefined, ack: AckAnswer | undefined): string {
  if (alert === undefined) return 'over';
  if (ack !== undefined) return ack.held ? 'held' : 'acknowledged';
  const { inhibitedBy, mutedBy, silencedBy } = alert.status;
  if (silencedBy.length > 0) return 'silenced';
  if (inhibitedBy.length > 0) return 'inhibited';
  return mutedBy.length > 0 ? 'muted' : 'open';
}

/** Reads the kind from the heading of a page, or from the status line of a message. */
function kindIn(text: string): string {
  if (text === '' || text.includes('to acknowledge')) return 'open';
  if (text === 'Resolved') return 'over';
  return /acknowledged|held|silenced|inhibited|muted/.exec(text.toLowerCase())?.[0] ?? text;
}

const headingOf = (page: string): string => /<title>(.*) · Tocsin/.exec(page)?.[1] ?? page;

/**
 * Returns what the pages behind a link and the status line of a message say about some alerts. They are the pages and the
 * message of the first notification, as if that notification had listed these alerts.
 */
async function textsFor(phone: PhoneHarness) {
  const { node } = phone.harness;
  const [, message] = [...entries(phone.state.messages)][0]!;
  const [, token = ''] = /\/ack\/(\w+)/.exec(phone.twilio.textsTo(ANA).join()) ?? [];
  const link = await verifyToken(node, token);
  if (typeof link === 'string') throw new Error(`the link is ${link}`);
  const coverage = runToCompletion(coverageOf(phone.state, node.time().at, link));
  return (alerts: readonly string[]) => {
    const { index, state } = node.view();
    const moment = runToCompletion(momentOf(state, node.time(), localTimeIn));
    const data: PageData = {
      ...coverage,
      ...moment,
      alerts,
      index,
      clock: { at: moment.now, zone: 'UTC' },
      outcome: 'asked',
      next: runToCompletion(nextSteps(moment, alerts)),
      draft: '',
      part: undefined,
      nameFields: undefined,
    };
    const listing = { ...message, firing: alerts };
    return {
      link: () => headingOf(runToCompletion(ackPage(data))),
      bundle: () => headingOf(runToCompletion(bundlePage(data))),
      chat: runToCompletion(viewOf(moment, `${index + 1}.0`, listing)).status,
    };
  };
}

/** Compares all views after each step of a life. Adds each kind and combination that has occurred to `seen`. */
async function play(life: Life, seen: Set<string>): Promise<void> {
  const phone = await PhoneHarness.open();
  const get = async <T>(path: string): Promise<T[]> =>
    (await phone.harness.get(path)).json() as T[];
  phone.configure('', withMuting);
  await STEPS.fire(phone, 'web-1');
  await phone.notify();
  const textsOf = await textsFor(phone);
  const prints = HOSTS.map(printOf);
  const byFingerprint = prints.map((each) => `fingerprint=${each}`).join('&');
  for (const [step, host] of life) {
    phone.harness.clock.advance(MINUTE);
    phone.harness.node.decide(['twilio']);
    await STEPS[step](phone, host);
    const [acks, list, ofIncident, details] = await Promise.all([
      get<AckAnswer>('/tocsin/v1/acks'),
      get<AlertAnswer>('/api/v2/alerts?standing=true'),
      get<AlertAnswer>(`/tocsin/v1/alerts?standing=true&${byFingerprint}`),
      get<AlertDetails>('/tocsin/v1/alerts/details'),
    ]);
    const kinds = new Map<string, string>();
    for (const print of prints) {
      const isOwn = (each: { fingerprint: string }): boolean => each.fingerprint === print;
      const kind = expectedKind(list.find(isOwn), acks.find(isOwn));
      const { standing } = list.find(isOwn) ?? {};
      const texts = textsOf([print]);
      const said = [
        standing?.kind ?? 'over',
        ofIncident.filter(isOwn).map(rowOf)[0]?.standing ?? 'over',
        kindIn(texts.chat),
        // The page of a link lists only alerts that fire.
        ...(kind === 'over' ? [] : [kindIn(texts.link()), kindIn(texts.bundle())]),
      ];
      expect(said).toEqual(said.map(() => kind));
      const author = acks.find(isOwn)?.author;
      expect([standing?.ack?.author, details.find(isOwn)?.acknowledgedBy ?? undefined]).toEqual([
        author,
        author,
      ]);
      if (kind !== 'open') expect(details.find(isOwn)?.escalation ?? null).toBeNull();
      if (kind !== 'over') kinds.set(print, kind);
      seen.add(kind).add(`${kind} and ${standing?.muting}`);
    }
    if (kinds.size > 0) expectCountsToAgree(textsOf([...kinds.keys()]), [...kinds.values()]);
  }
}

/** A message about several alerts counts each alert once, and both pages count the alerts of the most urgent kind. */
function expectCountsToAgree(
  texts: ReturnType<Awaited<ReturnType<typeof textsFor>>>,
  kinds: readonly string[],
): void {
  const inChat = texts.chat
    .split('; ')
    .filter((part) => part !== '')
    .flatMap((part) =>
      Array.from({ length: Number.parseInt(part) || kinds.length }, () => kindIn(part)),
    );
  expect(inChat.toSorted()).toEqual(kinds.filter((kind) => kind !== 'open').toSorted());
  const urgent = STANDING_KINDS.find((kind) => kinds.includes(kind));
  for (const heading of [texts.link(), texts.bundle()]) {
    expect(kindIn(heading)).toBe(urgent);
    if (urgent !== 'acknowledged')
      expect(Number.parseInt(heading)).toBe(kinds.filter((kind) => kind === urgent).length);
  }
}

it('the list, the incident, both pages of a link and the message agree on each alert', async () => {
  const names = Object.keys(STEPS) as (keyof typeof STEPS)[];
  const step = fc.tuple(fc.constantFrom('fire', 'fire', ...names), fc.constantFrom(...HOSTS));
  const seen = new Set<string>();
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 8, maxLength: 16 }), (life: Life) =>
      play(life, seen),
    ),
    { numRuns: thorough(100, 5), examples: [[[...EVERY_KIND]]] },
  );
  const combinations = [
    'acknowledged and silenced',
    'acknowledged and inhibited',
    'held and silenced',
  ];
  expect([...STANDING_KINDS, ...combinations].filter((each) => !seen.has(each))).toEqual([]);
});

it('the event stream names the alert whose acknowledgement has changed, and no other alert', async () => {
  const phone = await PhoneHarness.open();
  for (const host of HOSTS) await STEPS.fire(phone, host);
  for (const step of [STEPS.acknowledge, STEPS.unacknowledge]) {
    const before = phone.harness.node.keptView().state;
    await step(phone, 'web-2');
    expect(stateChanges(before, phone.state).alerts).toEqual([printOf('web-2')]);
  }
});
