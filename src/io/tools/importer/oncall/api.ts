/**
 * Describes the answers of Grafana OnCall's API, and reads its lists page by page. Versions of OnCall differ in their
 * fields, so nearly every field may be absent or null.
 */

import { z } from 'zod';
import type { Member } from '../account.ts';
import { audited } from '../fields.ts';
import { listReaders } from '../pagination.ts';

const text = z.string().nullish();
const number = z.number().nullish();
const flag = z.boolean().nullish();
const ids = z.array(z.string()).nullish();
/** A time with a zone, as epoch milliseconds. A time without a zone is read as if it were in UTC. */
const time = z
  .string()
  .transform((value) => Date.parse(/(?:Z|[+-]\d\d:?\d\d)$/.test(value) ? value : `${value}Z`))
  .pipe(z.number());
const slackUser = z.object({ user_id: text });

export const USER = audited(
  'a user',
  z.object({
    id: z.string(),
    name: text,
    username: text,
    email: text,
    // The documents show a list, and the service sends one object.
    slack: z.union([z.array(slackUser), slackUser]).nullish(),
    teams: ids,
  }),
  'grafana_id role timezone is_phone_number_verified team_id',
);

export const PERSONAL_RULE = audited(
  'a notification rule',
  z.object({
    user_id: text,
    position: number,
    important: flag,
    type: text,
    duration: number,
  }),
  '',
  ['user_id'],
);

export const SCHEDULE = audited(
  'a schedule',
  z.object({
    id: z.string(),
    name: text,
    type: text,
    team_id: text,
    time_zone: text,
    shifts: ids,
    ical_url_overrides: text,
    enable_web_overrides: flag,
    slack: z.object({ channel_id: text, user_group_id: text }).nullish(),
  }), // A schedule from an iCalendar URL has a note of its own.
  'team_id on_call_now ical_url_primary',
);

/** OnCall calls this a shift. It is a whole rotation, a single event or an override. Its times are local times. */
export const SHIFT = audited(
  'a shift',
  z.object({
    id: z.string(),
    type: text,
    schedule: text,
    time_zone: text,
    level: number,
    start: time,
    rotation_start: time.nullish(),
    until: time.nullish(),
    duration: z.number(),
    frequency: text,
    interval: number,
    week_start: text,
    by_day: ids,
    by_month: z.array(z.unknown()).nullish(),
    by_monthday: z.array(z.unknown()).nullish(),
    users: ids,
    rolling_users: z.array(ids).nullish(),
    start_rotation_from_user_index: number,
  }),
  'team_id source',
);

export const FINAL_SHIFT = z.object({
  user_pk: z.string(),
  user_email: text,
  user_username: text,
  shift_start: time,
  shift_end: time,
});

export const SWAP = z.object({
  schedule: text,
  swap_start: time,
  swap_end: time,
  benefactor: text,
  status: text,
});

export const CHAIN = audited(
  'an escalation chain',
  z.object({ id: z.string(), name: text, team_id: text }),
);

/** OnCall calls one step of an escalation chain an escalation policy. */
export const CHAIN_STEP = audited(
  'a step',
  z.object({
    escalation_chain_id: text,
    position: number,
    type: text,
    important: flag,
    duration: number,
    persons_to_notify: ids,
    persons_to_notify_next_each_time: ids,
    notify_on_call_from_schedule: text,
    team_to_notify: text,
    group_to_notify: text,
    notify_if_time_from: text,
    notify_if_time_to: text,
  }), // Only steps that are reported anyway have these fields.
  'action_to_trigger num_alerts_in_window num_minutes_in_window severity',
  ['escalation_chain_id'],
);

export const TEAM = z.object({ id: z.string(), name: text });

/** Turns ids of teams into references. OnCall has the names only in its list of teams. */
export function teamsWithIds(...teamIds: readonly (string | null | undefined)[]): Member[] {
  return teamIds.flatMap((id) => (id ? [{ id, name: id }] : []));
}

export const USER_GROUP = z.object({
  id: z.string(),
  slack: z.object({ id: text, handle: text }).nullish(),
});

/** A chat to which a route posts. Without an id, the route posts to the organization's default channel. */
const chat = z.object({ id: text, enabled: flag }).nullish();

export const ROUTE = audited(
  'a route',
  z.object({
    integration_id: text,
    escalation_chain_id: text,
    position: number,
    is_the_last_route: flag,
    routing_type: text,
    routing_regex: text,
    slack: z.object({ channel_id: text, enabled: flag }).nullish(),
    telegram: chat,
    msteams: chat,
    mattermost: chat,
  }),
  '',
  ['integration_id'],
);

export const INTEGRATION = audited(
  'an integration',
  z.object({
    id: z.string(),
    name: text,
    type: text,
    team_id: text,
    link: text,
    inbound_email: text,
    default_route: ROUTE.nullish(),
    templates: z.record(z.string(), z.unknown()).nullish(),
    heartbeat: z.object({ link: text }).nullish(),
    maintenance_mode: text,
    maintenance_started_at: time.nullish(),
    maintenance_end_at: time.nullish(),
  }), // OnCall's labels matter only to a route that tests them, and such a route is reported.
  'team_id description_short labels dynamic_labels',
);

/** An outgoing webhook. Without an `integration_filter`, it is called for the alerts of every integration. */
export const WEBHOOK = z.object({
  id: z.string(),
  name: text,
  is_webhook_enabled: flag,
  trigger_type: text,
  integration_filter: ids,
});

export type ApiUser = z.infer<typeof USER>;
export type ApiPersonalRule = z.infer<typeof PERSONAL_RULE>;
export type ApiSchedule = z.infer<typeof SCHEDULE>;
export type ApiShift = z.infer<typeof SHIFT>;
export type ApiStep = z.infer<typeof CHAIN_STEP>;
export type ApiRoute = z.infer<typeof ROUTE>;
export type ApiIntegration = z.infer<typeof INTEGRATION>;

export const { list, listIfAllowed } = listReaders(
  z
    .object({ next: text, results: z.array(z.unknown()) })
    .transform(({ next, results }) => ({ items: results, next })),
);

/** Groups steps, rules or routes by the id of their owner. Each group is in the order of the field `position`. */
export function inOrderBy<T extends { readonly position?: number | null | undefined }>(
  items: readonly T[],
  ownerOf: (item: T) => string | null | undefined,
): ReadonlyMap<string, readonly T[]> {
  const ordered = items.toSorted((a, b) => (a.position ?? 0) - (b.position ?? 0));
  return Map.groupBy(ordered, (item) => ownerOf(item) ?? '');
}
