/** A mock of PagerDuty's REST API, written from its published schema and documents. It imports nothing from src. */

import type { MockAnswer, MockRequest } from '../support/vendor-server.ts';
import { finalEntries, instant, overrideEntry, utcOffset } from './shifts.ts';
import type { Entry, Layer, MockSchedule, RecurringEvent } from './shifts.ts';

type Json = Readonly<Record<string, unknown>>;

export interface MockUser {
  readonly id: string;
  readonly name: string;
  readonly email: string;
  readonly role?: string;
  /** A deleted user is not listed, but schedules may still name the user. */
  readonly isDeleted?: boolean;
  readonly phone?: {
    readonly country_code: number;
    readonly address: string;
    readonly blacklisted?: boolean;
  };
  /** `by` is the type of a contact method without `_contact_method`. The default is an e-mail for each urgency. */
  readonly rules?: readonly (readonly [by: string, minutes: number, urgency: 'high' | 'low'])[];
  readonly handoffs?: readonly (readonly [
    by: string,
    minutes: number,
    type: 'both' | 'oncall' | 'offcall',
  ])[];
}

export interface MockPolicy {
  readonly id: string;
  readonly name: string;
  readonly loops?: number;
  /** A target is the id of a user or a schedule. Any other id is shown as a team. */
  readonly levels: readonly {
    readonly targets: readonly string[];
    readonly minutes: number;
    readonly isRoundRobin?: boolean;
  }[];
}

export interface MockService {
  readonly id: string;
  readonly name: string;
  readonly policy: string;
  /** `type` lacks the suffix `_inbound_integration`. `key` is the address of an e-mail integration. */
  readonly integrations: readonly {
    readonly name: string;
    readonly type: string;
    readonly key: string;
    readonly vendor?: string;
  }[];
  /** Further fields of the service, as the API has them. */
  readonly settings?: Json;
  readonly orchestrationRules?: readonly Json[];
  readonly catchAllActions?: Json;
}

export interface MockAccount {
  readonly token: string;
  /** The zone in which answers show times and restrictions, unless the request has `time_zone`. */
  readonly callerZone: string;
  readonly users: readonly MockUser[];
  readonly schedules: readonly MockSchedule[];
  readonly policies: readonly MockPolicy[];
  readonly services: readonly MockService[];
  readonly orchestrations?: readonly {
    readonly id: string;
    readonly name: string;
    readonly tools: readonly string[];
  }[];
  readonly rulesets?: readonly Json[];
  /** Further lists by their path, such as `/extensions` or `/services/ID/rules`. */
  readonly lists?: Readonly<Record<string, readonly Json[]>>;
  readonly maintenanceWindows?: readonly Json[];
}

/** Returns the e-mail addresses of the people on call, sorted. */
export function onCallAt(account: MockAccount, scheduleId: string, at: number): string[] {
  const schedule = account.schedules.find(({ id }) => id === scheduleId);
  if (schedule === undefined) throw new Error(`the account has no schedule ${scheduleId}`);
  const ids = finalEntries(schedule, at, at + 1).map(({ user }) => user);
  return account.users
    .filter(({ id, isDeleted }) => ids.includes(id) && !isDeleted)
    .map(({ email }) => email)
    .sort();
}

const ok = (body: Json): MockAnswer => ({ status: 200, body });
const refusal = (status: number, message: string, code: number): MockAnswer => ({
  status,
  body: { error: { message, code } },
});
const NOT_FOUND = refusal(404, 'Not Found', 2100);
const INVALID = refusal(400, 'Invalid Input Provided', 2001);

const referenceTo = ({ id, type, summary }: Json): Json => ({
  id,
  type: `${String(type)}_reference`,
  summary,
});

function timeIn(zone: string, at: number): string {
  const offset = utcOffset(at, zone);
  const ahead = new Date(Math.abs(offset)).toISOString().slice(11, 16);
  const suffix = offset === 0 ? 'Z' : `${offset < 0 ? '-' : '+'}${ahead}`;
  return new Date(at + offset).toISOString().slice(0, 19) + suffix;
}

function page<T>(
  query: URLSearchParams,
  field: string,
  items: readonly T[],
  show: (item: T) => Json,
): MockAnswer {
  const limit = Math.min(Number(query.get('limit') ?? 25), 100);
  const offset = Number(query.get('offset') ?? 0);
  if (offset + limit > 10_000) return INVALID;
  const more = offset + limit < items.length;
  return ok({
    [field]: items.slice(offset, offset + limit).map(show),
    limit,
    offset,
    more,
    total: null,
  });
}

export function mockPagerDuty(account: MockAccount): (request: MockRequest) => MockAnswer {
  return ({ method, path, query, headers }) => {
    if (headers['authorization'] !== `Token token=${account.token}`)
      return { status: 401, body: '' };
    if (method !== 'GET') return refusal(403, 'Access Denied', 2010);
    const isV3 = path.startsWith('/v3/');
    const [collection, id, part, partId] = path
      .split('/')
      .slice(isV3 ? 2 : 1)
      .map(decodeURIComponent);
    const listed = account.lists?.[path];
    if (listed) return page(query, path.replace(/.*\//, ''), listed, (each) => each);
    if (collection === 'schedules') return answerSchedules(account, isV3, query, id, part);
    if (collection === 'users') return answerUsers(account, query, id, part);
    if (collection === 'services') return answerServices(account, query, id, partId);
    if (collection === 'event_orchestrations')
      return answerOrchestrations(account, query, id, part);
    if (path === '/escalation_policies') {
      return page(query, 'escalation_policies', account.policies, (each) =>
        showPolicy(account, each, query),
      );
    }
    if (path === '/rulesets')
      return page(query, 'rulesets', account.rulesets ?? [], (each) => each);
    if (path !== '/maintenance_windows') return NOT_FOUND;
    return page(query, 'maintenance_windows', account.maintenanceWindows ?? [], (each) => each);
  };
}

function answerUsers(
  account: MockAccount,
  query: URLSearchParams,
  id?: string,
  part?: string,
): MockAnswer {
  const users = account.users.filter(({ isDeleted }) => !isDeleted);
  const shown = (field: string, items: Json[]): Json => ({
    [field]: query.getAll('include[]').includes(field) ? items : items.map(referenceTo),
  });
  if (id === undefined) {
    return page(query, 'users', users, (user) => ({
      id: user.id,
      type: 'user',
      name: user.name,
      summary: user.name,
      email: user.email,
      role: user.role ?? 'user',
      ...shown('contact_methods', contactsOf(user)),
      ...shown('notification_rules', rulesOf(user)),
    }));
  }
  const user = users.find((each) => each.id === id);
  if (user && part === 'contact_methods') return ok({ contact_methods: contactsOf(user) });
  if (user && part === 'oncall_handoff_notification_rules')
    return ok({
      [part]: (user.handoffs ?? []).map(([by, minutes, type], index) => ({
        id: `${user.id}-handoff-${index}`,
        notify_advance_in_minutes: minutes,
        handoff_type: type,
        contact_method: { id: `${user.id}-${by}`, type: `${by}_contact_method_reference` },
      })),
    });
  if (!user || part !== 'notification_rules') return NOT_FOUND;
  const asked = query.get('urgency') ?? 'high';
  return ok({
    notification_rules: rulesOf(user).filter(({ urgency }) => asked === 'all' || urgency === asked),
  });
}

function contactOf(user: MockUser, by: string): Json {
  const address =
    by === 'email'
      ? { address: user.email }
      : by === 'sms' || by === 'phone'
        ? user.phone
        : { address: 'f00d' };
  return { id: `${user.id}-${by}`, type: `${by}_contact_method`, summary: 'Work', ...address };
}

function contactsOf(user: MockUser): Json[] {
  return [...new Set(['email', ...(user.rules ?? []).map(([by]) => by)])].map((by) =>
    contactOf(user, by),
  );
}

function rulesOf(user: MockUser): Json[] {
  const rules =
    user.rules ?? (['high', 'low'] as const).map((urgency) => ['email', 0, urgency] as const);
  return rules.map(([by, minutes, urgency], index) => ({
    id: `${user.id}-${index}`,
    type: 'assignment_notification_rule',
    start_delay_in_minutes: minutes,
    urgency,
    contact_method: referenceTo(contactOf(user, by)),
  }));
}

function userReference(account: MockAccount, id: string | null): Json {
  const user = account.users.find((each) => each.id === id);
  return {
    id,
    type: 'user_reference',
    summary: user?.name,
    ...(user?.isDeleted && { deleted_at: '2025-11-03T12:00:00Z' }),
  };
}

function showPolicy(
  account: MockAccount,
  { id, name, loops = 0, levels }: MockPolicy,
  query: URLSearchParams,
): Json {
  const showTarget = (target: string): Json => {
    if (account.users.some((user) => user.id === target)) return userReference(account, target);
    const schedule = account.schedules.find((each) => each.id === target);
    const type = schedule === undefined ? 'team' : schedule.events ? 'schedule_v3' : 'schedule';
    return referenceTo({ id: target, type, summary: schedule?.name ?? target });
  };
  const rules = levels.map(({ targets, minutes, isRoundRobin }) => ({
    escalation_delay_in_minutes: minutes,
    targets: targets.map(showTarget),
    ...(query.getAll('include[]').includes('escalation_rule_assignment_strategies') && {
      escalation_rule_assignment_strategy: {
        type: isRoundRobin ? 'round_robin' : 'assign_to_everyone',
      },
    }),
  }));
  return {
    id,
    type: 'escalation_policy',
    name,
    summary: name,
    num_loops: loops,
    escalation_rules: rules,
  };
}

function answerServices(
  account: MockAccount,
  query: URLSearchParams,
  id?: string,
  integrationId?: string,
): MockAnswer {
  const integrationsOf = (service: MockService): Json[] =>
    service.integrations.map(({ name, type, key, vendor }, index) => ({
      id: `${service.id}I${index}`,
      type: `${type}_inbound_integration`,
      name,
      summary: name,
      vendor:
        vendor === undefined ? null : { id: 'PVENDOR', type: 'vendor_reference', summary: vendor },
      [type === 'generic_email' ? 'integration_email' : 'integration_key']: key,
    }));
  if (id !== undefined) {
    const integration = account.services
      .flatMap(integrationsOf)
      .find((each) => each['id'] === integrationId);
    return integration ? ok({ integration }) : NOT_FOUND;
  }
  const isExpanded = query.getAll('include[]').includes('integrations');
  return page(query, 'services', account.services, (service) => ({
    id: service.id,
    type: 'service',
    name: service.name,
    status: 'active',
    escalation_policy: { id: service.policy, type: 'escalation_policy_reference' },
    integrations: isExpanded ? integrationsOf(service) : integrationsOf(service).map(referenceTo),
    incident_urgency_rule: { type: 'constant', urgency: 'high' },
    acknowledgement_timeout: null,
    auto_resolve_timeout: null,
    support_hours: null,
    scheduled_actions: [],
    alert_grouping_parameters: { type: null, config: null },
    ...service.settings,
  }));
}

function answerOrchestrations(
  account: MockAccount,
  query: URLSearchParams,
  id?: string,
  serviceId?: string,
): MockAnswer {
  const all = account.orchestrations ?? [];
  if (id === undefined)
    return page(query, 'orchestrations', all, (each) => ({ id: each.id, name: each.name }));
  if (id === 'services') {
    const { catchAllActions = {}, orchestrationRules: rules = [] } =
      account.services.find((each) => each.id === serviceId) ?? {};
    return ok({
      orchestration_path: {
        type: 'service',
        sets: [{ id: 'start', rules }],
        catch_all: { actions: catchAllActions },
      },
    });
  }
  const found = all.find((each) => each.id === id);
  const integrations = found?.tools.map((label) => ({
    label,
    parameters: { routing_key: 'R0'.repeat(16), type: 'global' },
  }));
  return found ? ok({ orchestration: { id, name: found.name, integrations } }) : NOT_FOUND;
}

function answerSchedules(
  account: MockAccount,
  isV3: boolean,
  query: URLSearchParams,
  id?: string,
  part?: string,
): MockAnswer {
  const ofKind = account.schedules.filter(({ events }) => (events !== undefined) === isV3);
  const head = ({ id, name, zone, zoneName }: MockSchedule): Json => ({
    id,
    type: isV3 ? 'schedule_v3' : 'schedule',
    name,
    summary: name,
    time_zone: zoneName ?? zone,
  });
  if (id === undefined)
    return page(query, 'schedules', ofKind, (each) =>
      isV3 ? referenceTo(head(each)) : head(each),
    );
  const schedule = ofKind.find((each) => each.id === id);
  if (schedule === undefined)
    return account.schedules.some((each) => each.id === id) ? INVALID : NOT_FOUND;

  const shownZone = query.get('time_zone') ?? account.callerZone;
  const [since = NaN, until = NaN] = ['since', 'until'].map((name) =>
    Date.parse(query.get(name) ?? ''),
  );
  const showEntry = ({ start, end, user }: Entry): Json => ({
    start: timeIn(shownZone, start),
    end: timeIn(shownZone, end),
    user: userReference(account, user),
  });
  if (part === 'overrides' && !isV3) {
    if (!(since < until)) return INVALID;
    const isWhole = query.get('overflow') === 'true';
    const overrides = (schedule.overrides ?? [])
      .map((each) => overrideEntry(each, schedule.zone))
      .filter(({ start, end }) => start < until && end > since)
      .map((each) =>
        isWhole
          ? each
          : { ...each, start: Math.max(each.start, since), end: Math.min(each.end, until) },
      );
    return ok({ overrides: overrides.map(showEntry) });
  }
  if (part !== undefined) return NOT_FOUND;

  const entries = since < until ? finalEntries(schedule, since, until) : [];
  if (schedule.events === undefined) {
    const layers = (schedule.layers ?? []).map((layer) =>
      showLayer(account, layer, schedule.zone, shownZone),
    );
    const final_schedule = {
      name: 'Final Schedule',
      rendered_schedule_entries: entries.map(showEntry),
    };
    return ok({
      schedule: { ...head(schedule), schedule_layers: layers.reverse(), final_schedule },
    });
  }
  const assignments = entries.map(({ start, end, user, source }) => ({
    start_time: timeIn('UTC', start),
    end_time: timeIn('UTC', end),
    member: showMember(user),
    source: { type: source },
  }));
  return ok({
    schedule: {
      ...head(schedule),
      rotations: schedule.events.map((event) => ({
        type: 'schedule_rotation',
        events: [showEvent(event, schedule.zone)],
      })),
      ...(query.get('include[]') === 'final_schedule' && {
        final_schedule: { computed_shift_assignments: assignments },
      }),
    },
  });
}

function showLayer(account: MockAccount, layer: Layer, zone: string, shownZone: string): Json {
  const show = (local: string): string => timeIn(shownZone, instant(local, zone));
  const start = instant(layer.start, zone);
  const restrictions = (layer.restrictions ?? []).map(({ day, at, hours }) => {
    // The year 2024 began on a Monday.
    const own = Date.parse(`2024-01-0${day ?? 1}T${at}Z`);
    const shown = new Date(own + utcOffset(start, shownZone) - utcOffset(start, zone));
    return {
      type: day === undefined ? 'daily_restriction' : 'weekly_restriction',
      ...(day !== undefined && { start_day_of_week: shown.getUTCDay() || 7 }),
      start_time_of_day: shown.toISOString().slice(11, 19),
      duration_seconds: hours * 3600,
    };
  });
  return {
    start: show(layer.start),
    end: layer.end === undefined ? null : show(layer.end),
    rotation_virtual_start: show(layer.virtualStart ?? layer.start),
    rotation_turn_length_seconds: layer.turnHours * 3600,
    users: layer.users.map((user) => ({ user: userReference(account, user) })),
    restrictions,
  };
}

function showMember(user: string | null): Json {
  return user === null ? { type: 'empty_member' } : { type: 'user_member', user_id: user };
}

function showEvent(event: RecurringEvent, zone: string): Json {
  const show = (local: string): string => timeIn('UTC', instant(local, zone));
  return {
    type: 'schedule_event',
    start_time: { date_time: show(event.start), time_zone: zone },
    end_time: { date_time: show(event.end), time_zone: zone },
    effective_since: show(event.since ?? event.start),
    effective_until: event.until === undefined ? null : show(event.until),
    recurrence: [event.rule],
    assignment_strategy: {
      type: `${event.isEveryMember ? 'every' : 'rotating'}_member_assignment_strategy`,
      ...(!event.isEveryMember && { shifts_per_member: event.shiftsPerMember ?? 1 }),
      members: event.members.map(showMember),
    },
  };
}
