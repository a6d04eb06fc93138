/** A mock of Grafana OnCall's public API, as its reference and its serializers describe it. It imports nothing from src. */

import type { MockAnswer, MockRequest } from '../support/vendor-server.ts';
import { finalShifts, type MockSchedule, type MockShift } from './shifts.ts';

type Fields = Readonly<Record<string, unknown>>;

export interface MockUser {
  readonly id: string;
  readonly username: string;
  readonly email: string;
  readonly slackId?: string;
  readonly teams?: readonly string[];
  /** Each rule is a type such as `notify_by_sms`, or the seconds of a wait. */
  readonly rules?: readonly (string | number)[];
  readonly importantRules?: readonly (string | number)[];
}

export interface MockChain {
  readonly id: string;
  readonly name: string;
  /** Each step has the fields of the API, without its id and its position. */
  readonly steps: readonly Fields[];
}

export interface MockIntegration {
  readonly id: string;
  readonly name: string;
  readonly type: string;
  readonly key: string;
  /** The chain of the default route. */
  readonly chain: string | null;
  readonly routes?: readonly Fields[];
  readonly templates?: Fields;
  readonly hasHeartbeat?: boolean;
  readonly slackChannel?: string;
}

export interface MockAccount {
  readonly token: string;
  readonly users: readonly MockUser[];
  readonly schedules: readonly MockSchedule[];
  readonly chains: readonly MockChain[];
  readonly integrations: readonly MockIntegration[];
  readonly slackGroups?: readonly {
    readonly id: string;
    readonly slackId: string;
    readonly handle: string;
  }[];
  /** Replaces OnCall's page sizes of 25, 50 and 100. */
  readonly pageSize?: number;
}

const DAY = 86_400_000;
const PAGE_SIZES: Readonly<Record<string, number>> = { users: 100, routes: 25 };
const NOT_FOUND = { status: 404, body: { detail: 'Not found.' } };

export function onCallMock(account: MockAccount): (request: MockRequest) => MockAnswer {
  return (request) => {
    if (request.headers.authorization !== account.token)
      return { status: 403, body: { detail: 'Invalid token.' } };
    if (request.method !== 'GET') return { status: 405, body: { detail: 'Method not allowed.' } };
    const [, name = '', id, action] =
      /^\/api\/v1\/(\w+)(?:\/(\w+))?(?:\/(\w+))?\/?$/.exec(request.path) ?? [];
    if (name === 'schedules' && action === 'final_shifts')
      return finalShiftsAnswer(account, id, request.query);
    const items = action === undefined ? itemsOf(account, name, request) : null;
    if (items === null) return NOT_FOUND;
    if (id === undefined) return pageOf(items, account.pageSize ?? PAGE_SIZES[name] ?? 50, request);
    const item = items.find((each) => each['id'] === id);
    return item === undefined ? NOT_FOUND : { status: 200, body: item };
  };
}

/** Returns the sorted e-mail addresses of the people whom OnCall would page at an instant. */
export function onCallAt(account: MockAccount, scheduleId: string, instant: number): string[] {
  const schedule = account.schedules.find(({ id }) => id === scheduleId)!;
  const duties = finalShifts(schedule, idsOf(account), instant, instant + 1);
  return account.users
    .filter(({ id }) => duties.some(({ user }) => user === id))
    .map(({ email }) => email)
    .sort();
}

function idsOf({ users }: MockAccount): ReadonlySet<string> {
  return new Set(users.map(({ id }) => id));
}

function pageOf(
  items: readonly Fields[],
  size: number,
  { origin, path, query }: MockRequest,
): MockAnswer {
  const page = Number(query.get('page') ?? 1);
  const pages = Math.max(1, Math.ceil(items.length / size));
  if (!(page >= 1 && page <= pages)) return { status: 404, body: { detail: 'Invalid page.' } };
  const link = (to: number): string | null =>
    to < 1 || to > pages
      ? null
      : `${origin}${path}?${new URLSearchParams({ ...Object.fromEntries(query), page: String(to) }).toString()}`;
  const results = items.slice((page - 1) * size, page * size);
  return {
    status: 200,
    body: {
      count: items.length,
      next: link(page + 1),
      previous: link(page - 1),
      results,
      current_page_number: page,
      page_size: size,
      total_pages: pages,
    },
  };
}

/** OnCall sends all final shifts on one page. */
function finalShiftsAnswer(
  account: MockAccount,
  id: string | undefined,
  query: URLSearchParams,
): MockAnswer {
  const schedule = account.schedules.find((each) => each.id === id);
  if (schedule === undefined) return NOT_FOUND;
  const dateOf = (name: string): number => Date.parse(`${query.get(name)}T00:00:00Z`);
  const from = dateOf('start_date');
  const to = dateOf('end_date');
  if (!(from <= to && to - from <= 365 * DAY))
    return {
      status: 400,
      body: { non_field_errors: ['The dates must be at most 365 days apart'] },
    };
  const timeText = (at: number): string => new Date(at).toISOString().replace('.000', '');
  const results = finalShifts(schedule, idsOf(account), from, to).map((duty) => {
    const user = account.users.find((each) => each.id === duty.user)!;
    return {
      user_pk: user.id,
      user_email: user.email,
      user_username: user.username,
      shift_start: timeText(duty.from),
      shift_end: timeText(duty.to),
    };
  });
  return { status: 200, body: { count: results.length, next: null, previous: null, results } };
}

function itemsOf(
  account: MockAccount,
  name: string,
  { origin, query }: MockRequest,
): readonly Fields[] | null {
  const { chains, integrations, schedules, users } = account;
  switch (name) {
    case 'users':
      return users.map(({ email, id, slackId, teams = [], username }) => ({
        id,
        email,
        username,
        role: 'editor',
        timezone: 'UTC',
        is_phone_number_verified: true,
        teams,
        slack: slackId === undefined ? null : { user_id: slackId, team_id: 'T0SLACK' },
      }));
    case 'personal_notification_rules':
      return users.flatMap((user) => [
        ...rulesOf(user.id, user.rules, false),
        ...rulesOf(user.id, user.importantRules, true),
      ]);
    case 'schedules':
      return schedules.map(scheduleFields);
    case 'on_call_shifts':
      return schedules
        .filter(({ id, type }) => type !== 'ical' && (query.get('schedule_id') ?? id) === id)
        .flatMap(({ shifts }) => shifts.map(shiftFields));
    case 'shift_swaps': {
      // Without this parameter, OnCall lists only the swaps that have not begun. The mock has no clock, and lists none.
      const since = Date.parse(query.get('starting_after') ?? '');
      return schedules
        .flatMap(({ id, swaps = [] }) =>
          swaps.map((swap, i) => ({
            id: `SSR${id}${i}`,
            schedule: id,
            status: swap.benefactor === null ? 'open' : 'taken',
            ...swap,
          })),
        )
        .filter((swap) => Date.parse(swap.swap_start) >= since);
    }
    case 'escalation_chains':
      return chains.map((chain) => ({ id: chain.id, name: chain.name, team_id: null }));
    case 'escalation_policies':
      return chains.flatMap(({ id, steps }) =>
        steps.map((step, position) => ({
          id: `E${id}${position}`,
          escalation_chain_id: id,
          position,
          ...step,
        })),
      );
    case 'user_groups':
      return (account.slackGroups ?? []).map(({ handle, id, slackId }) => ({
        id,
        type: 'slack_based',
        slack: { id: slackId, name: handle, handle },
      }));
    case 'integrations':
      return integrations.map((integration) => integrationFields(integration, origin));
    case 'routes':
      return integrations.flatMap((integration) => [
        ...(integration.routes ?? []).map((route, position) => ({
          id: `R${integration.id}${position}`,
          integration_id: integration.id,
          position,
          is_the_last_route: false,
          routing_type: 'jinja2',
          ...route,
        })),
        {
          ...defaultRouteOf(integration),
          integration_id: integration.id,
          position: 0,
          is_the_last_route: true,
          routing_type: 'regex',
          routing_regex: null,
        },
      ]);
    default:
      return null;
  }
}

function rulesOf(user_id: string, rules: MockUser['rules'], important: boolean): readonly Fields[] {
  return (rules ?? []).map((rule, position) => ({
    id: `N${user_id}${Number(important)}${position}`,
    user_id,
    position,
    important,
    ...(typeof rule === 'number' ? { type: 'wait', duration: rule } : { type: rule }),
  }));
}

function scheduleFields({
  calendarOverrides,
  id,
  name,
  shifts,
  slackGroup,
  time_zone,
  type,
}: MockSchedule): Fields {
  return {
    id,
    name,
    type,
    team_id: null,
    slack: { channel_id: null, user_group_id: slackGroup ?? null },
    ...(type === 'web'
      ? {}
      : {
          ical_url_overrides: calendarOverrides
            ? 'https://calendar.example.com/overrides.ics'
            : null,
        }),
    ...(type === 'ical'
      ? { ical_url_primary: 'https://calendar.example.com/primary.ics' }
      : { time_zone: time_zone ?? 'UTC', shifts: shifts.map((shift) => shift.id) }),
  };
}

function shiftFields(shift: MockShift): Fields {
  const common = { name: shift.id, team_id: null, time_zone: null, rotation_start: shift.start };
  // The web interface keeps the user of an override in a field that the API does not show.
  if (shift.type === 'override') return { ...common, ...shift, users: [] };
  if (shift.type === 'single_event') return { ...common, level: 0, ...shift };
  const rule = {
    frequency: null,
    interval: 1,
    until: null,
    by_day: null,
    by_month: null,
    by_monthday: null,
  };
  return {
    ...common,
    level: 0,
    ...rule,
    ...(shift.frequency === 'weekly' && { week_start: 'SU' }),
    ...shift,
  };
}

function defaultRouteOf({ chain, id, slackChannel }: MockIntegration): Fields {
  return {
    id: `R${id}`,
    escalation_chain_id: chain,
    slack: { channel_id: slackChannel ?? null, enabled: true },
  };
}

function integrationFields(integration: MockIntegration, origin: string): Fields {
  const { hasHeartbeat, id, key, name, templates, type } = integration;
  const link = ['inbound_email', 'direct_paging'].includes(type)
    ? null
    : `${origin}/integrations/v1/${type}/${key}/`;
  return {
    id,
    name,
    type,
    team_id: null,
    link,
    inbound_email: type === 'inbound_email' ? `${key}@inbound.example.com` : null,
    default_route: defaultRouteOf(integration),
    templates: {
      grouping_key: null,
      resolve_signal: null,
      acknowledge_signal: null,
      source_link: null,
      web: { title: null, message: null, image_url: null },
      ...templates,
    },
    heartbeat: hasHeartbeat ? { link: `${link}heartbeat/` } : null,
  };
}
