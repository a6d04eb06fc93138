/** Lists the people and receivers that have a channel with an obstacle, and says what is wrong and what to do. */

import { obstacleWords } from '#base/lib/text/obstacle-text.ts';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { integrationKey } from '#commands/config/config.ts';
import { countsAsFailing } from '#fold/alerting/notifications/deliveries.ts';
import { obstaclesOf } from '#fold/alerting/notifications/obstacles.ts';
import type { Roster } from '#fold/alerting/on-call/schedules/shifts.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Unreachable } from '../../api/unreachable.ts';
import { scheduleDetails } from '../on-call/schedules.ts';

/** Returns the list without schedules. Entries that have no other channel come first, and people before receivers. */
export function* unreachableIn(state: State): Interruptible<readonly Unreachable[]> {
  if (state.obstacles.size === 0) return [];
  const found: Unreachable[] = [];
  for (const { integrations, isPerson = false, name } of state.config?.command.config.receivers ??
    []) {
    const channels: Unreachable['channels'][number][] = [];
    const otherChannels: string[] = [];
    for (const each of integrations) {
      yield;
      const integration = integrationKey(name, each);
      const obstacles = obstaclesOf(state, each);
      for (const { obstacle, since } of obstacles) {
        const [problem, fix] = obstacleWords(obstacle, each);
        channels.push({ integration, obstacle, since: timeOrNull(since), problem, fix });
      }
      const isFailing = countsAsFailing(get(state.failures, integration));
      if (obstacles.length === 0 && !isFailing && each.urgency !== 'low')
        otherChannels.push(integration);
    }
    if (channels.length > 0) found.push({ name, isPerson, channels, otherChannels, schedules: [] });
  }
  const rank = ({ isPerson, otherChannels }: Unreachable): number =>
    (otherChannels.length === 0 ? 0 : 2) + (isPerson ? 0 : 1);
  return found.sort((a, b) => rank(a) - rank(b));
}

/** Like {@link unreachableIn}, with the schedules that have each person on call at `now` or next. */
export function* unreachableOnCall(
  state: State,
  rosters: readonly Roster[],
  now: number,
): Interruptible<readonly Unreachable[]> {
  const found = yield* unreachableIn(state);
  const duties = new Map(found.map(({ name }) => [name, [] as Unreachable['schedules'][number][]]));
  for (const roster of found.some(({ isPerson }) => isPerson) ? rosters : []) {
    const { name, next, peopleOnCall } = yield* scheduleDetails(roster, now);
    for (const person of peopleOnCall)
      duties.get(person)?.push({ name, when: 'now', startsAt: null });
    for (const person of next?.people ?? []) {
      if (!peopleOnCall.includes(person))
        duties.get(person)?.push({ name, when: 'next', startsAt: next?.startsAt ?? null });
    }
  }
  return found.map((each) => ({ ...each, schedules: duties.get(each.name) ?? [] }));
}
