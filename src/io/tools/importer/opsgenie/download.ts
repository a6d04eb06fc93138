/** Sends all requests of an import from Opsgenie, and collects the answers. The other files only translate them. */

import { z } from 'zod';
import { DAY_MS } from '#base/lib/time/durations.ts';
import type { Period } from '../account.ts';
import { instantText } from '../calendar.ts';
import { listReaders, type ListPage } from '../pagination.ts';
import type { Query, Source } from '../vendor.ts';
import * as shapes from './shapes.ts';

const { list, listIfAllowed } = listReaders(pageSchema());

/** Opsgenie documents no limit for a timeline. Six months at once are known to work. */
const TIMELINE_MONTHS = '6';

/** A timeline begins on the first day of the month of `date`, so it reaches at least five months beyond `date`. */
const SHORTEST_TIMELINE_MS = 150 * DAY_MS;

/** A year needs three timelines. This limit leaves room for a service that returns only a week at a time. */
const MAX_TIMELINES = 60;

/** The kinds of notification rules that are imported. Each such rule costs a request, so other rules are only listed. */
const IMPORTED_RULES = new Set(['create-alert', 'closed-alert', 'schedule-start']);

/** In the answers, null stands for data that Opsgenie has refused to show. */
export type Download = Awaited<ReturnType<typeof download>>;
export type User = Download['users'][number];
export type Team = NonNullable<Download['teams']>[number];
export type Schedule = Download['schedules'][number];

export async function download(source: Source) {
  const users = await list(source, shapes.User, '/v2/users', { limit: '100' });
  const teams = await listIfAllowed(source, shapes.Team, '/v2/teams');
  const schedules = await list(source, shapes.Schedule, '/v2/schedules', {
    expand: 'rotation',
  });
  const integrations = await listIfAllowed(source, shapes.Integration, '/v2/integrations');
  return {
    year: source.year,
    escalations: await list(source, shapes.Escalation, '/v2/escalations'),
    users: await source.each('Reading the notification rules of users', users, (user) =>
      withRules(source, user),
    ),
    teams:
      teams && (await source.each('Reading teams', teams, (team) => withMembers(source, team))),
    schedules: await source.each('Reading the timelines of schedules', schedules, (one) =>
      withShifts(source, one),
    ),
    integrations:
      integrations &&
      (await source.each('Reading integrations', integrations, (one) => withSettings(source, one))),
    heartbeats: await listIfAllowed(source, shapes.Heartbeat, '/v2/heartbeats'),
    forwardings: await listIfAllowed(source, shapes.Forwarding, '/v2/forwarding-rules'),
    alertPolicies: await policiesOf(source, 'alert'),
    maintenance: await maintenanceWindows(source),
  };
}

/** Saves an answer that only the user needs, to rebuild what is not imported. Returns whether the answer is saved. */
async function save(source: Source, path: string, query?: Query): Promise<boolean> {
  return (await source.getIfAllowed(z.object({}), path, query)) !== null;
}

/** Also reads the integrations that are not imported, because Opsgenie will delete their settings. */
async function withSettings(source: Source, listed: z.output<typeof shapes.Integration>) {
  const path = pathOf('integrations', listed.id);
  const settings = await itemIfAllowed(source, shapes.Integration, path);
  const isSaved =
    settings !== null && (!settings.isAdvanced || (await save(source, `${path}/actions`)));
  return { ...listed, settings, isSaved };
}

/** Lists the alert policies or the notification policies, and saves the content of each, which the list lacks. */
async function policiesOf(source: Source, kind: 'alert' | 'notification', query?: Query) {
  const listed = await listIfAllowed(source, shapes.Setting, `/v2/policies/${kind}`, query);
  const policies = [];
  for (const policy of listed ?? [])
    policies.push({ ...policy, isSaved: await save(source, pathOf('policies', policy.id), query) });
  return listed && policies;
}

async function maintenanceWindows(source: Source) {
  const path = '/v1/maintenance';
  const all = await listIfAllowed(source, shapes.Maintenance, path, { type: 'non-expired' });
  const whole = async (listed: z.output<typeof shapes.Maintenance>) =>
    (await itemIfAllowed(source, shapes.Maintenance, `${path}/${encodeURIComponent(listed.id)}`)) ??
    listed;
  return all && source.each('Reading maintenance windows', all, whole);
}

/** A rule's `steps` are null if the rule is not of an imported kind, or if Opsgenie hides the steps. */
async function withRules(source: Source, user: z.output<typeof shapes.User>) {
  if (user.blocked) return { ...user, contacts: [], rules: [] };
  const path = pathOf('users', user.id);
  const contacts = await listIfAllowed(source, shapes.Contact, `${path}/contacts`);
  const listed = await listIfAllowed(source, shapes.NotificationRule, `${path}/notification-rules`);
  const rules = [];
  for (const brief of (listed ?? []).toSorted((a, b) => a.order - b.order)) {
    if (!brief.enabled) continue;
    if (!IMPORTED_RULES.has(brief.actionType)) {
      rules.push({ ...brief, steps: null });
      continue;
    }
    const rulePath = `${path}/notification-rules/${encodeURIComponent(brief.id)}`;
    const rule = (await itemIfAllowed(source, shapes.NotificationRule, rulePath)) ?? brief;
    const steps =
      rule.steps ?? (await listIfAllowed(source, shapes.NotificationStep, `${rulePath}/steps`));
    if (steps === null && brief.actionType === 'create-alert')
      return { ...user, contacts, rules: null };
    rules.push({ ...rule, actionType: brief.actionType, steps });
  }
  return { ...user, contacts, rules: listed && rules };
}

async function withMembers(source: Source, team: z.output<typeof shapes.Team>) {
  const path = pathOf('teams', team.id);
  const whole = await itemIfAllowed(source, shapes.Team, path);
  const query = { teamId: team.id };
  return {
    ...(whole ?? team),
    id: team.id,
    name: team.name,
    members: whole === null ? (team.members ?? null) : (whole.members ?? []),
    rules: await listIfAllowed(source, shapes.RoutingRule, `${path}/routing-rules`),
    alertPolicies: await policiesOf(source, 'alert', query),
    notificationPolicies: await policiesOf(source, 'notification', query),
  };
}

async function withShifts(source: Source, listed: z.output<typeof shapes.Schedule>) {
  if (!listed.enabled)
    return { ...listed, overrides: [], timeline: { range: source.year, periods: [] } };
  const path = pathOf('schedules', listed.id);
  const whole =
    listed.rotations.length > 0 ? listed : await itemIfAllowed(source, shapes.Schedule, path);
  return {
    ...(whole ?? listed),
    overrides: await listIfAllowed(source, shapes.Override, `${path}/overrides`),
    timeline: await timelineOf(source, `${path}/timeline`),
  };
}

/** Reads the final timeline of `source.year` in pieces. Each piece is cut to the time that no earlier piece covers. */
async function timelineOf(source: Source, path: string) {
  const periods: z.output<typeof shapes.TimelinePeriod>[] = [];
  let from = source.year.from;
  for (let pieces = 0; pieces < MAX_TIMELINES && from < source.year.to; pieces++) {
    const query = { interval: TIMELINE_MONTHS, intervalUnit: 'months', date: instantText(from) };
    const data = await itemIfAllowed(source, shapes.Timeline, path, query);
    if (data === null) break;
    const to = data.endDate ?? from + SHORTEST_TIMELINE_MS;
    if (to <= from) break;
    for (const rotation of data.finalTimeline.rotations)
      for (const [index, period] of rotation.periods.entries()) {
        // Opsgenie calls the elapsed part of the running period `historical`, even if that period is a forwarding.
        const rest = rotation.periods[index + 1];
        const isRunning =
          period.type === 'historical' && rest?.recipient?.id === period.recipient?.id;
        const type = isRunning && rest ? rest.type : period.type;
        const startDate = Math.max(period.startDate, from);
        const endDate = Math.min(period.endDate, to);
        if (startDate < endDate) periods.push({ ...period, type, startDate, endDate });
      }
    from = to;
  }
  const range: Period = { from: source.year.from, to: Math.min(from, source.year.to) };
  return { range, periods };
}

function pathOf(collection: string, id: string): string {
  return `/v2/${collection}/${encodeURIComponent(id)}`;
}

async function itemIfAllowed<T>(
  source: Source,
  item: z.ZodType<T>,
  path: string,
  query?: Query,
): Promise<T | null> {
  return (await source.getIfAllowed(z.object({ data: item }), path, query))?.data ?? null;
}

function pageSchema(): z.ZodType<ListPage> {
  // Only the list of heartbeats is wrapped in a further object.
  const unwrapped = (data: unknown): unknown =>
    typeof data === 'object' && data !== null && 'heartbeats' in data ? data.heartbeats : data;
  return z
    .object({
      data: z.preprocess(unwrapped, shapes.listOf(z.unknown())),
      paging: z.object({ next: z.string().nullish() }).nullish(),
    })
    .transform(({ data, paging }) => ({
      items: data,
      next: data.length > 0 ? paging?.next : null,
    }));
}
