/** Queries of pages by hand. */

import { labelValue } from '#commands/labels.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { teamOf, teamsOfPerson } from '#fold/admin/definitions/teams.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { hasAnybody } from '#fold/alerting/on-call/step-targets.ts';
import { refusalIfNoChannel } from '#fold/alerting/on-call/without-channels.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { isFiring, labelsObject } from '#views/views.ts';
import type { PageAnswer, PageList } from '../../api/pages.ts';
import { nextSteps } from './next-steps.ts';
import { pageCourse } from './page-course.ts';
import { pagingPolicyOf } from './paging-policy.ts';

/** The most names that an error message lists. */
const NAMES_MAX = 20;

/** Returns the open page with this fingerprint, or null if that alert is not an open page by hand. */
export function openPageRow(state: State, now: number, fingerprint: string): PageAnswer | null {
  const alert = get(state.alerts, fingerprint);
  if (alert?.page === undefined || !isFiring(alert, now)) return null;
  return {
    fingerprint,
    labels: labelsObject(alert.labels),
    to: alert.page.to,
    summary: labelValue(alert.annotations, 'summary'),
    author: alert.page.author,
    at: new Date(alert.startsAt).toISOString(),
    expiresAt: new Date(alert.endsAt).toISOString(),
  };
}

/** Returns the fingerprints of all pages that the state holds, including recently closed pages. */
export function* storedPages(state: State): Interruptible<readonly string[]> {
  const found: string[] = [];
  for (const [fingerprint, { page }] of entries(state.alerts)) {
    if (page !== undefined) found.push(fingerprint);
    yield;
  }
  return found;
}

export function* pageList(
  { localTimeIn, now, state }: StateAtTime,
  listsCourses: boolean,
): Interruptible<PageList> {
  const open = (yield* storedPages(state)).flatMap((each) => openPageRow(state, now, each) ?? []);
  const pages = yield* sortInterruptibly(
    open,
    (a, b) => compareStrings(b.at, a.at) || compareStrings(a.fingerprint, b.fingerprint),
  );
  if (!listsCourses) return { pages, targets: pageTargets(state) };
  const onCall = new OnCallNow(state, now, localTimeIn);
  const targets: PageList['targets'][number][] = [];
  for (const target of pageTargets(state)) {
    targets.push({ ...target, course: pageCourse(state, onCall, target.name) });
    yield;
  }
  return { pages, targets };
}

/** Returns the names that can be paged. A name that a policy shares with a schedule or a person means the policy. */
function pageTargets(state: State): PageList['targets'] {
  if (state.config === null) return [];
  const { config } = state.config.command;
  const { policies, schedules } = directoryOf(config);
  return Array.from(routingOf(config).pages.names, (name) => {
    const policy = policies.get(name);
    if (policy !== undefined) {
      const urgency = policy.urgency === 'low' && { urgency: policy.urgency };
      return { name, kind: 'escalation', team: teamOf(state, 'escalations', name), ...urgency };
    }
    return schedules.has(name)
      ? { name, kind: 'schedule', team: teamOf(state, 'schedules', name) }
      : { name, kind: 'person', team: teamsOfPerson(state, name)[0] };
  });
}

/** Returns why a name cannot be paged, or null if it can. */
export function targetProblem(state: State, name: string): string | null {
  const names = pageTargets(state).map((each) => each.name);
  if (names.includes(name)) return null;
  const unpageable = refusalIfNoChannel(state, [name]);
  if (unpageable !== null) return `to: ${unpageable}`;
  const problem = `to: ${JSON.stringify(name)} is not a person, a schedule or a policy`;
  if (names.length === 0) return `${problem}; add a person to the configuration`;
  const more = names.length > NAMES_MAX ? ', …' : '';
  return `${problem}; use one of ${names.slice(0, NAMES_MAX).join(', ')}${more}`;
}

/** Returns a warning if a new page notifies nobody now. */
export function* pageWarnings(
  at: StateAtTime,
  fingerprint: string,
): Interruptible<readonly string[]> {
  const to = get(at.state.alerts, fingerprint)?.page?.to;
  if (to !== undefined && targetProblem(at.state, to) !== null)
    return [
      `${JSON.stringify(to)} is not paged, because another change has just removed that name or its last channel: page somebody else`,
    ];
  const next = yield* nextSteps(at, [fingerprint]);
  if (next.canEscalate) {
    const policy = pagingPolicyOf(configOf(at.state).command.config, to);
    const staff = { state: at.state, onCall: new OnCallNow(at.state, at.now, at.localTimeIn) };
    return policy === undefined || hasAnybody(staff, policy)
      ? []
      : ['only a chat is notified: nobody is on call. The page goes to whoever comes on call'];
  }
  if (next.obstacle === 'muted')
    return ['nobody is notified yet: a silence or an inhibition mutes the page until it ends'];
  if (next.obstacle === 'nobody is on call')
    return ['nobody is notified yet: nobody is on call. The page goes to whoever comes on call'];
  return [];
}
