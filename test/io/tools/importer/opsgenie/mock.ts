/** A mock of Opsgenie's REST API, written from Opsgenie's published schema and documents. It imports nothing from src. */

import type { Mock, MockAnswer, MockRequest } from '../support/vendor-server.ts';
import type { MockAccount, MockSchedule, MockUser } from './description.ts';
import { clockAt, instantAt, periodsOf } from './timeline.ts';

const MAX_PAGE_SIZE = 100;

export function opsgenieMock(account: MockAccount): Mock {
  return (request) => {
    if (request.headers.authorization !== `GenieKey ${account.token}`)
      return answer(401, { message: 'Could not authenticate' });
    if (request.method !== 'GET') return answer(405, { message: 'The mock only reads' });
    if (account.forbidden?.test(request.path))
      return answer(403, { message: 'You are not authorized for this operation!', code: 40301 });
    if (request.path === '/v2/users') return answer(200, pageOfUsers(account.users, request));
    const data = dataOf(account, request);
    return data === undefined ? answer(404, { message: 'Not found' }) : answer(200, { data });
  };
}

/** Returns the e-mail addresses of the people who are on call, sorted. A team stands for its members. */
export function onCallAt(account: MockAccount, scheduleId: string, instant: number): string[] {
  const schedule = account.schedules.find(({ id }) => id === scheduleId);
  if (!schedule?.enabled) return [];
  const ids = schedule.rotations
    .flatMap((rotation) => periodsOf(account, schedule, rotation, instant, instant + 1))
    .flatMap(({ recipient }) => {
      const team = account.teams.find(({ id }) => id === recipient.id);
      return team ? team.members.map(({ user }) => user.id) : [recipient.id];
    });
  return account.users
    .filter(({ id, blocked }) => ids.includes(id) && !blocked)
    .map(({ username }) => username)
    .sort();
}

function answer(status: number, body: object): MockAnswer {
  return {
    status,
    body: { ...body, took: 0.01, requestId: '00000000-0000-4000-8000-000000000000' },
  };
}

function pageOfUsers(users: readonly MockUser[], { query, origin }: MockRequest): object {
  const limit = Math.min(Number(query.get('limit') ?? MAX_PAGE_SIZE), MAX_PAGE_SIZE);
  const offset = Number(query.get('offset') ?? 0);
  const link = (at: number): string =>
    `${origin}/v2/users?limit=${limit}&offset=${at}&order=ASC&sort=username`;
  return {
    totalCount: users.length,
    data: users
      .toSorted((a, b) => (a.username < b.username ? -1 : 1))
      .slice(offset, offset + limit)
      .map(({ id, username, fullName, blocked = false, role = { id: 'User', name: 'User' } }) => ({
        id,
        username,
        fullName,
        blocked,
        role,
        verified: true,
      })),
    paging: {
      first: link(0),
      ...(offset + limit < users.length ? { next: link(offset + limit) } : {}),
    },
  };
}

/** Returns the field `data` of the answer, or undefined if the path names nothing. */
function dataOf(account: MockAccount, { path, query }: MockRequest): unknown {
  const [, version, collection, id, part, ruleId, rulePart] = path
    .split('/')
    .map(decodeURIComponent);
  const user = account.users.find((one) => one.id === id);
  const rule = user?.rules?.find((one) => one.id === ruleId);
  const team = account.teams.find(
    (one) => one.id === (id && collection === 'teams' ? id : query.get('teamId')),
  );
  const schedule = account.schedules.find((one) => one.id === id);
  const integration = account.integrations.find((one) => one.id === id);
  switch (
    [
      version,
      collection,
      id && (collection === 'policies' && /^(alert|notification)$/.test(id) ? id : 'ID'),
      part,
      ruleId && 'ID',
      rulePart,
    ]
      .filter(Boolean)
      .join('/')
  ) {
    case 'v2/users/ID/contacts':
      return user && (user.contacts ?? []);
    case 'v2/users/ID/notification-rules':
      return (
        user &&
        (user.rules ?? []).map((one) => only(one, 'id', 'name', 'actionType', 'order', 'enabled'))
      );
    case 'v2/users/ID/notification-rules/ID':
      return rule;
    case 'v2/users/ID/notification-rules/ID/steps':
      return rule?.steps;
    case 'v2/teams':
      return account.teams.map((one) => only(one, 'id', 'name'));
    case 'v2/teams/ID':
      return team && only(team, 'id', 'name', 'members');
    case 'v2/teams/ID/routing-rules':
      return team?.routingRules;
    case 'v2/schedules':
      return account.schedules.map((one) => ({
        ...only(one, 'id', 'name', 'timezone', 'enabled', 'ownerTeam'),
        rotations: query.get('expand') === 'rotation' ? one.rotations : [],
      }));
    case 'v2/schedules/ID':
      return schedule && { ...schedule, overrides: undefined };
    case 'v2/schedules/ID/overrides':
      return schedule && (schedule.overrides ?? []);
    case 'v2/schedules/ID/timeline':
      return schedule && timelineOf(account, schedule, query);
    case 'v2/escalations':
      return account.escalations;
    case 'v2/integrations':
      return account.integrations.map((one) => ({
        ...only(one, 'id', 'name', 'enabled', 'type'),
        teamId: one.ownerTeam?.['id'],
      }));
    case 'v2/integrations/ID':
      return (
        integration && {
          ...integration,
          apiKey: account.revealsKeys ? integration.apiKey : undefined,
        }
      );
    case 'v2/heartbeats':
      return { heartbeats: account.heartbeats };
    case 'v2/forwarding-rules':
      return account.forwardings ?? [];
    case 'v2/policies/alert':
      return team ? [] : (account.alertPolicies ?? []).map(briefPolicy);
    case 'v2/policies/notification':
      return team && (team.notificationPolicies ?? []).map(briefPolicy);
    case 'v2/policies/ID':
      return (team ? team.notificationPolicies : account.alertPolicies)?.find(
        (one) => one['id'] === id,
      );
    case 'v2/integrations/ID/actions':
      return account.actions?.[id ?? ''];
    case 'v1/maintenance':
      return (account.maintenance ?? []).map((one) => ({ ...one, rules: undefined }));
    case 'v1/maintenance/ID':
      return account.maintenance?.find((one) => one['id'] === id);
    default:
      return undefined;
  }
}

function briefPolicy(policy: object): object {
  return only(policy, 'id', 'name', 'enabled');
}

function only(item: object, ...keys: string[]): object {
  return Object.fromEntries(Object.entries(item).filter(([key]) => keys.includes(key)));
}

/** A timeline begins at the start of the day, the week or the month in which `date` lies, on the schedule's clock. */
function timelineOf(account: MockAccount, schedule: MockSchedule, query: URLSearchParams): object {
  const unit = query.get('intervalUnit') ?? 'weeks';
  const interval = Number(query.get('interval') ?? 1);
  const date = query.get('date');
  if (date !== null && !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(Z|[+-]\d\d:\d\d)$/.test(date))
    throw new Error(`${date} is not in the format yyyy-MM-dd'T'HH:mm:ssZ`);
  const clock = new Date(
    clockAt(date === null ? account.now : Date.parse(date), schedule.timezone),
  );
  const edge = (count: number): number => {
    const year = clock.getUTCFullYear();
    const month = clock.getUTCMonth();
    const day = clock.getUTCDate();
    const days = unit === 'weeks' ? 7 * count - ((clock.getUTCDay() + 6) % 7) : count;
    const midnight =
      unit === 'months' ? Date.UTC(year, month + count) : Date.UTC(year, month, day + days);
    return instantAt(midnight, schedule.timezone);
  };
  const text = (at: number): string => new Date(at).toISOString().replace('.000', '');
  const rotations = schedule.rotations.map((rotation, index) => ({
    id: rotation.id,
    order: index + 1,
    periods: periodsOf(account, schedule, rotation, edge(0), edge(interval)).map(
      ({ from, to, type, recipient }) => ({
        startDate: text(from),
        endDate: text(to),
        type,
        recipient: {
          id: recipient.id,
          type: recipient.type,
          name: recipient.username ?? recipient.name,
        },
      }),
    ),
  }));
  return {
    _parent: only(schedule, 'id', 'name', 'enabled'),
    startDate: text(edge(0)),
    endDate: text(edge(interval)),
    // Opsgenie omits the field `periods` of a rotation that has none.
    finalTimeline: {
      rotations: rotations.map((one) => (one.periods.length > 0 ? one : only(one, 'id', 'order'))),
    },
  };
}
