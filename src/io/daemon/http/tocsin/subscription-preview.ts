/** Serves the dry run of a subscription: the alerts of the last day that it would have taken. */

import type { Context } from 'hono';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelsFrom } from '#commands/labels.ts';
import { quotedMatcher } from '#commands/matchers.ts';
import { subscriptionDraftSchema, type SubscriptionPreview } from '#service/api/routing.ts';
import { overlapsOf } from '#service/queries/notifications/subscription-overlaps.ts';
import {
  firstOfferedLabels,
  previewSubscription,
  type Firing,
} from '#service/queries/notifications/subscription-preview.ts';
import { fileConfigOf, isInFile } from '#state/config/lists.ts';
import { routingWithDrafts } from '#state/match/draft-subscriptions.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { localTimeOf, type HttpModules } from '../modules.ts';
import { askTimeline, type Timeline } from '../timeline-lines.ts';
import { validatedDraft } from './definition-changes.ts';

/** The most firings of the last day that are read. If there are more, the newest are read. */
const FIRINGS_MAX = 10_000;

const NOTHING = {
  matching: 0,
  firing: 0,
  alerts: [],
  paged: [],
  pagedNow: [],
  losses: [],
  alwaysFiring: [],
  ownRouted: [],
  dropped: [],
  alsoPaged: [],
  warnings: [],
  unknown: [],
};

export async function postSubscriptionPreview(
  c: Context<HttpEnv>,
  modules: HttpModules,
): Promise<Response> {
  const { history, node, random } = modules;
  const asked = subscriptionDraftSchema.safeParse(c.get('body'));
  if (!asked.success) return problem(c, 400, 'the body must be {"subscription": {…}}');
  const { state } = node.view();
  const work = c.get('work');
  const config = state.config?.command.config;
  if (config === undefined) return problem(c, 503, 'the cluster has no configuration yet');
  const { name: written, ...keys } = asked.data.subscription;
  if (JSON.stringify(keys['matchers'] ?? []) === '[]') {
    const labels = await work.steps(firstOfferedLabels(state, node.time().at));
    return c.json({ ...NOTHING, labels } satisfies SubscriptionPreview);
  }
  // A form asks for the preview before it has a name or a recipient, and for subscriptions of the file too.
  const own = typeof written === 'string' ? written : '';
  const isOfFile = isInFile(fileConfigOf(config), 'subscriptions', own);
  const name = own === '' || isOfFile ? random.uuid() : own;
  const hasRecipient = Boolean(keys['escalation']) || Boolean(keys['receiver']);
  const value = hasRecipient ? keys : { ...keys, receiver: config.route.receiver };
  const draft = await validatedDraft(c, modules, { kind: 'subscriptions', name, value });
  if (draft instanceof Response) return draft;
  const [route] = draft.routes;
  if (route === undefined) throw new Error('a subscription has no route');

  const query = {
    from: '-24h',
    what: 'firing',
    newest: 'true',
    quick: 'true',
    limit: String(FIRINGS_MAX),
  };
  const alert = `{${route.matchers.map(quotedMatcher).join(',')}}`;
  const timeline =
    asked.data.onlyFiring === true
      ? null
      : await askTimeline(c, history, new URLSearchParams({ ...query, alert }));
  const past = timeline?.ok ? await work.steps(firingsIn(timeline.lines)) : [];
  const { at: now, offsetMs } = node.time();
  const present = { state, now, localTimeIn: localTimeOf(modules) };
  // The draft takes the place of the saved subscription, also if the file owns that subscription.
  const subscription = { ...draft.model.subscriptions, name: own === '' ? name : own, route };
  return c.json({
    ...(await work.steps(previewSubscription(present, subscription, past, offsetMs))),
    ...(await work.steps(overlapsOf(routingWithDrafts(config, [subscription]), route))),
    ...warningFields(hasRecipient && !isOfFile ? draft.warnings : []),
    unknown: timeline === null ? [] : unknownIn(timeline),
  } satisfies SubscriptionPreview);
}

interface FiringLine {
  readonly at: string | null;
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly check: string | null;
  readonly generatorUrl: string;
  readonly isPage?: true;
}

function* firingsIn(lines: readonly string[]): Interruptible<readonly Firing[]> {
  const firings: Firing[] = [];
  for (const line of lines) {
    yield;
    const { at, check, fingerprint, generatorUrl, isPage, labels } = JSON.parse(line) as FiringLine;
    if (at === null || isPage) continue;
    // The alert of a Prometheus rule has a generator URL, and is routed like a pushed alert.
    // The alert of an intake can have a generator URL too.
    const isOfIntake = INTAKE_ID_LABEL in labels && labels[INTAKE_LABEL] === check;
    const origin = check === null || (generatorUrl !== '' && !isOfIntake) ? null : undefined;
    firings.push({
      fingerprint,
      labels: labelsFrom(Object.entries(labels)),
      at: Date.parse(at),
      origin,
    });
  }
  return firings;
}

/** Returns what the timeline could not tell. */
function unknownIn(timeline: Timeline): string[] {
  if (!timeline.ok) return [timeline.message];
  const { more, unknown = [] } = JSON.parse(timeline.summary) as {
    more?: boolean;
    unknown?: string[];
  };
  return more === true ? [...unknown, `the alerts before the newest ${FIRINGS_MAX}`] : unknown;
}
