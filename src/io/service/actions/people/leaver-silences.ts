/** Warns of the silences that a leaver has created. They outlast the leaver, and nobody else may know why they exist. */

import { listText } from '#base/lib/text/message-words.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { matcherText } from '#commands/matchers.ts';
import { isLeaversName } from '#fold/admin/definitions/leavers.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { Silence, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { TopN } from '../../queries/top-n.ts';

/** The most silences that the warning names. These are the silences that end last. */
const NAMED_MAX = 5;

/** Returns one warning, or none if all silences of the leaver have expired. `now` is a log time. */
export function* silenceWarnings(
  state: State,
  leaver: string,
  now: number,
): Interruptible<readonly string[]> {
  const { email, login } = routingOf(configOf(state).command.config).receivers.get(leaver) ?? {};
  const isOfLeaver = (author: string | undefined): boolean =>
    author !== undefined &&
    (author === email || author === login || isLeaversName(state, leaver, author));
  const longest = new TopN<readonly [string, Silence]>(
    NAMED_MAX,
    ([, a], [, b]) => b.endsAt - a.endsAt,
  );
  let count = 0;
  for (const [id, silence] of entries(state.silences)) {
    yield;
    if (silenceStatus(silence, now) === 'expired') continue;
    if (!isOfLeaver(silence.createdBy) && !isOfLeaver(silence.user)) continue;
    count++;
    longest.offer([id, silence]);
  }
  if (count === 0) return [];
  const named = longest
    .items()
    .map(
      ([id, { endsAt, matchers }]) =>
        `${id} for {${matchers.map(matcherText).join(', ')}} until ${timeText(endsAt)}`,
    );
  return [
    `the silences of ${JSON.stringify(leaver)} stay, and their alerts page nobody: ${listText(named, count)} ` +
      '(hint: end a silence with `tocsin silence expire ID`)',
  ];
}
