/** The simulated cluster with people, a rotating and an empty schedule, ladders, a fallback and a digest. */

import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import { routeOfSubscription } from '../../../src/commands/config/route-inheritance.ts';
import { URGENCIES } from '../../../src/commands/on-call/escalations.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import { receiver } from '../../support/scenario-config.ts';
import { rotation } from '../../support/schedules.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { ACCOUNT_HOLDER } from '../../support/simulator/on-call/account-users.ts';
import { FOLLOWED_TYPE, UPDATED_TYPE } from '../../support/simulator/receivers.ts';
import { ACTIONS, RECEIVER_ACTIONS } from '../../support/simulator/schedule.ts';
import { simulate, type SimulationResult } from '../../support/simulator/simulation.ts';
import { CONFIG } from './runs.ts';

function person(name: string): Receiver {
  const { integrations } = receiver(name);
  const later = integrations.map((each) => ({ ...each, position: 1, afterMs: 4_000 }));
  return { name, integrations: [...integrations, ...later], isPerson: true, resolvesAlways: true };
}

/** Reloads recognise an integration by its destination. */
function withOwnUrls(each: Receiver): Receiver {
  const integrations = each.integrations.map((integration) => ({
    ...integration,
    settings: JSON.stringify({ url: `http://127.0.0.1:1/${each.name}/${integration.position}` }),
  }));
  return { ...each, integrations };
}

const ON_CALL: Config = {
  ...CONFIG,
  route: { ...CONFIG.route, escalation: 'ops' },
  receivers: [
    { ...receiver('team'), fallback: { receiver: 'mail', afterMs: 2_000 } },
    { ...receiver('mail'), digest: { limit: 1, perMs: 8_000, except: [] } },
    ...['ana', 'ben', 'cy', 'dan'].map(person),
  ].map(withOwnUrls),
  schedules: [
    {
      name: 'primary',
      zone: 'Europe/Berlin',
      rotations: [rotation({ people: ['ana', 'ben', 'dan'], start: 0, shiftMs: 11_000 })],
    },
    { name: 'empty', zone: 'UTC', rotations: [rotation({ start: 0, end: 1 })] },
  ],
  escalations: [
    {
      name: 'ops',
      steps: [['primary'], ['empty'], ['cy', 'team'], ['mail', 'ana']].map((notify) => ({
        notify,
        waitMs: 6_000,
      })),
    },
  ],
};

/** The same, but cy gets an SMS, which is delivered, lost or never confirmed, has a fallback, and can be answered. */
const WITH_SMS: Config = {
  ...ON_CALL,
  receivers: ON_CALL.receivers.map((each) => {
    if (each.name !== 'cy') return each;
    const integrations = each.integrations.map((webhook) => ({
      ...webhook,
      type: FOLLOWED_TYPE,
      settings: JSON.stringify({ ...(JSON.parse(webhook.settings) as object), interactive: true }),
    }));
    const fallback = { receiver: 'mail', afterMs: 5_000 };
    return { ...each, integrations, fallback, sendsSingly: true };
  }),
};

/**
 * The same as `ON_CALL`, but every person also gets SMS, which are bundled. Their webhooks stay, because the laws do not
 * expect a step that comes early after all its channels have rejected it.
 */
const WITH_BUNDLES: Config = {
  ...ON_CALL,
  receivers: ON_CALL.receivers.map((each) => {
    if (each.isPerson !== true) return each;
    const url = `http://127.0.0.1:1/${each.name}/sms`;
    const settings = JSON.stringify({
      api_url: 'http://127.0.0.1:1/',
      to: url,
      url,
      interactive: true,
    });
    const sms = {
      type: FOLLOWED_TYPE,
      position: 0,
      sendResolved: true,
      sendAcknowledged: true,
      settings,
    };
    const fallback = { receiver: 'mail', afterMs: 5_000 };
    return {
      ...each,
      integrations: [sms, each.integrations[0]],
      ...(each.name === 'cy' && { fallback }),
    };
  }),
};

const SUBSCRIBED = routeOfSubscription(ON_CALL.route, 'all', {
  matchers: [{ name: 'alertname', op: '!=', value: '' }],
  receiver: 'team',
  escalation: 'ops',
  muteIntervals: [],
  activeIntervals: [],
});

/**
 * The same as `ON_CALL`, but a subscription takes every alert, and the tree notifies nobody. The checkers can follow only
 * one escalation for each alert.
 */
const WITH_SUBSCRIPTION: Config = {
  ...ON_CALL,
  route: { ...CONFIG.route, receiver: 'nobody', routes: [SUBSCRIBED] },
  receivers: [...ON_CALL.receivers, { name: 'nobody', integrations: [] }],
  subscriptions: [{ name: 'all' }],
};

/** The same as `ON_CALL`, but with notices of shifts and of acknowledgements, and with the alert for a gap. */
const WITH_NOTICES: Config = {
  ...ON_CALL,
  receivers: ON_CALL.receivers.map((each) => ({
    ...each,
    integrations: each.integrations.map((webhook) => ({ ...webhook, sendAcknowledged: true })),
    ...(each.isPerson === true && { shiftNoticeMs: 8_000 }),
  })),
  schedules: (ON_CALL.schedules ?? []).map((each) => ({ ...each, gapWarningMs: 60_000 })),
};

/**
 * The same as `WITH_NOTICES`, but the first schedule has empty turns, a chain, and a rotation that fills the gaps. Ben is on
 * Slack, because a webhook gets no notice of changed shifts.
 */
const WITH_CHAIN: Config = {
  ...WITH_NOTICES,
  receivers: WITH_NOTICES.receivers.map((each) => {
    const integrations = each.integrations.map((webhook) => ({ ...webhook, type: UPDATED_TYPE }));
    return each.name === 'ben' ? { ...each, integrations } : each;
  }),
  schedules: (WITH_NOTICES.schedules ?? []).map((each) => {
    const rotations = [
      rotation({ people: ['ana', [], 'ben'], start: 0, shiftMs: 11_000 }),
      rotation({ people: ['ben', [], []], start: 0, shiftMs: 17_000, together: true }),
      rotation({ people: ['dan'], start: 0 }),
    ];
    return each.name === 'primary' ? { ...each, rotations } : each;
  }),
};

/** Gives a person one further integration for each urgency. */
function withUrgencies(each: Receiver): Receiver {
  const { integrations } = each;
  const [first] = integrations;
  if (first === undefined) return each;
  const further = URGENCIES.map((urgency, i) => ({
    ...first,
    position: integrations.length + i,
    urgency,
  }));
  return withOwnUrls({ ...each, integrations: [...integrations, ...further] });
}

/** The same as `WITH_NOTICES`, but the policy has `ack_hold`, and ana has integrations that serve only one urgency. */
const WITH_HOLDS: Config = {
  ...WITH_NOTICES,
  receivers: WITH_NOTICES.receivers.map((each) =>
    each.name === 'ana' ? withUrgencies(each) : each,
  ),
  escalations: (ON_CALL.escalations ?? []).map((each) => ({ ...each, ackHoldMs: 7_000 })),
};

/** The same as `WITH_HOLDS`, but the policy has low urgency. The fallback with the digest stands in for cy only. */
const WITH_LOW_URGENCY: Config = {
  ...WITH_HOLDS,
  receivers: WITH_HOLDS.receivers.map(({ fallback: _fallback, ...each }) =>
    each.name === 'cy' ? { ...each, fallback: { receiver: 'mail', afterMs: 2_000 } } : each,
  ),
  escalations: (WITH_HOLDS.escalations ?? []).map((each) => ({ ...each, urgency: 'low' })),
};

/** The same as `WITH_HOLDS`, but the policy has `ack_timeout`, and the first schedule announces its shifts. */
const WITH_TIMEOUT: Config = {
  ...WITH_HOLDS,
  schedules: (WITH_HOLDS.schedules ?? []).map((each) =>
    each.name === 'primary' ? { ...each, announce: { people: true, receiver: 'team' } } : each,
  ),
  escalations: (WITH_HOLDS.escalations ?? []).map((each) => ({ ...each, ackTimeoutMs: 5_000 })),
};

/** The same as `WITH_SUBSCRIPTION`, but people have accounts. */
const WITH_ACCOUNTS: Config = {
  ...WITH_SUBSCRIPTION,
  receivers: [...WITH_SUBSCRIPTION.receivers, withOwnUrls(person(ACCOUNT_HOLDER))],
};

/** Whether a seed runs the configuration with `ack_timeout` and `announce`. */
function hasTimeout(seed: number): boolean {
  return seed > 250 && seed <= 300;
}

/** Whether a seed runs a configuration with `ack_hold`. */
export function hasHolds(seed: number): boolean {
  return seed > 200 && !hasBundles(seed);
}

/** Whether a seed runs the configuration with low urgency. */
export function hasLowUrgency(seed: number): boolean {
  return seed > 300 && !hasBundles(seed);
}

/** Whether a seed runs the configuration with bundles. */
export function hasBundles(seed: number): boolean {
  return seed > 400;
}

/** Whether a seed runs a configuration with notices. */
export function hasNotices(seed: number): boolean {
  return seed > 100 && !hasBundles(seed);
}

/** Whether a seed runs the configuration with a subscription. */
function hasSubscription(seed: number): boolean {
  return seed > 50 && seed <= 100;
}

function configOf(seed: number): Config {
  if (hasBundles(seed)) return WITH_BUNDLES;
  if (hasLowUrgency(seed)) return WITH_LOW_URGENCY;
  if (hasTimeout(seed)) return WITH_TIMEOUT;
  if (hasHolds(seed)) return WITH_HOLDS;
  if (hasNotices(seed)) return seed > 150 ? WITH_CHAIN : WITH_NOTICES;
  if (hasSubscription(seed)) return seed > 90 ? WITH_ACCOUNTS : WITH_SUBSCRIPTION;
  return hasSms(seed) ? WITH_SMS : ON_CALL;
}

/** Whether a seed runs the configuration with an SMS. */
export function hasSms(seed: number): boolean {
  return hasBundles(seed) || (seed % 3 === 2 && seed <= 50);
}

/** Every fourth seed has the faults of receivers in place of the others. */
export function runOnCall(
  seed: number,
  faultyMs = hasBundles(seed) ? 100_000 : 60_000,
): Promise<SimulationResult> {
  return simulate(
    {
      seed,
      config: configOf(seed),
      founder: NEWEST_BUILD,
      members: 3,
      faultyMs,
      actionsPerTenSeconds: 1 + (seed % 7),
      clientPauseMsMax: 20_000,
      kinds: seed % 4 === 0 ? RECEIVER_ACTIONS : ACTIONS,
    },
    { digest: nodeDigest, localTimeIn },
  );
}
