/** Says whom a new page by hand notifies at once, and whom next if nobody acknowledges it. */

import { listText } from '#base/lib/text/message-words.ts';
import { durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import type { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { reachableIn, skipsWait } from '#fold/alerting/on-call/step-targets.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { PageCourse } from '../../api/pages.ts';
import { pagingPolicyOf } from './paging-policy.ts';

/** The most names that the text has for one step. */
const NAMES_MAX = 5;

const NOBODY_TEXT = 'Reaches nobody now.';

/** Follows the steps of one round. Each step reads its schedules at its own time, because a shift may end before. */
export function pageCourse(state: State, onCall: OnCallNow, to: string): PageCourse {
  const { config } = configOf(state).command;
  const policy = pagingPolicyOf(config, to);
  if (policy === undefined) return { notifies: [], next: null, text: NOBODY_TEXT };
  let notifies: readonly string[] = [];
  let next: PageCourse['next'] = null;
  let afterMs = 0;
  for (const [i, { waitMs }] of policy.steps.entries()) {
    const staff = { state, onCall: afterMs === 0 ? onCall : onCall.at(onCall.now + afterMs) };
    const names = reachableIn(staff, policy, i + 1).map(({ name }) => name);
    const others = names.filter((name) => !notifies.includes(name));
    if (afterMs === 0) notifies = [...notifies, ...others];
    else if (others.length > 0) {
      next = { notifies: others, afterSeconds: afterMs / SECOND_MS };
      break;
    }
    if (names.length > 0 && !skipsWait(staff, policy, i + 1))
      afterMs += waitMs ?? config.route.repeatIntervalMs;
  }
  const text = courseText({ notifies, next }, policy.urgency === 'low');
  const cover = notifies.includes(to) ? onCall.coverOf(to) : to;
  const absence = cover === to ? '' : ` ${to} is away, and ${cover} is the cover.`;
  return { notifies, next, text: text + absence };
}

function courseText({ next, notifies }: Omit<PageCourse, 'text'>, isQuiet: boolean): string {
  if (notifies.length === 0) return NOBODY_TEXT;
  const namesText = (names: readonly string[]): string =>
    listText(names.slice(0, NAMES_MAX), names.length);
  const first = `${isQuiet ? 'Sends only a quiet message to' : 'Pages'} ${namesText(notifies)} now`;
  if (next === null) return `${first}. Nobody else is next.`;
  return `${first}, then ${namesText(next.notifies)} after ${durationText(next.afterSeconds * SECOND_MS)} without an answer.`;
}
