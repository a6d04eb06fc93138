/** The timeline event for an override of a schedule. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import { authorName, bySuffix, worded, type Authored } from '#service/queries/wording/sentences.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import { anySelected, defineEvent } from '../event-definition.ts';
import { actorField, timeField } from '../event-fields.ts';

/** An override of a schedule was created, or cancelled. An absence counts as an override with an empty `schedule`. */
export const override = defineEvent(
  ['override', 'cancel'],
  {
    schedule: z.string(),
    id: z.string(),
    /** If the state is unknown, a cancellation has empty values in the fields from `person` to `comment`. */
    person: z.string(),
    /** Everybody whom the override puts on call. `person` is the first of them, or an empty string. */
    people: z.array(z.string()).readonly(),
    /** Present only for an absence: who is away. `person` is then the cover. */
    away: z.string().optional(),
    startsAt: timeField,
    endsAt: timeField,
    author: z.string(),
    comment: z.string(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ away, schedule }) => away ?? schedule,
    label({ away, what }) {
      if (away !== undefined) return what === 'cancel' ? 'absence ended' : 'absence';
      return what === 'cancel' ? 'override cancelled' : what;
    },
    sentence({ actor, author, away, comment: note, endsAt, id, people, startsAt, what }) {
      const details = `${away === undefined ? 'override' : 'absence'} ${id}`;
      const names = namesText(people);
      if (what === 'cancel') {
        const cancelled = `override${people.length === 0 ? '' : ` for ${names}`} is cancelled`;
        return worded((away === undefined ? cancelled : 'the absence is ended') + bySuffix(actor), {
          details,
        });
      }
      const who = away === undefined ? names : `${names} covers for ${away}`;
      const period = `from ${timeText(startsAt)} until ${timeText(endsAt)}`;
      return worded(`${who} ${period}, by ${saverText({ author, actor })}`, { note, details });
    },
    concerns: anySelected,
    fromTransition: {
      overridden: ({ actor, override: row, schedule }, position) => [
        { ...position, what: 'override', ...overrideFields(schedule, row), actor },
      ],
      overrideCancelled: ({ actor, override: row, schedule }, position) => [
        { ...position, what: 'cancel', ...overrideFields(schedule, row), actor },
      ],
    },
    fromCommand: {
      override({ actor = null, schedule, ...row }, position) {
        return [{ ...position, what: 'override', ...overrideFields(schedule, row), actor }];
      },
      cancelOverride({ actor = null, id, schedule }, position) {
        const unknown = { person: '', people: [], startsAt: 0, endsAt: 0, author: '', comment: '' };
        return [{ ...position, what: 'cancel', schedule, id, ...unknown, actor }];
      },
    },
  },
);

/** An override keeps its author when an admin hands it over from a leaver, so the author need not have acted now. */
function saverText({ actor, author }: Authored): string {
  const isOther = author !== '' && actor?.name !== author;
  if (!isOther || (actor?.kind !== 'user' && actor?.kind !== 'token'))
    return authorName({ actor, author });
  return `${authorName({ actor, author: '' })} (its author is ${author})`;
}

function overrideFields(schedule: string, override: Omit<Override, 'at'>) {
  const { absence, author, comment, endsAt, id, person, startsAt } = override;
  const away = schedule === ABSENCES && absence && { away: absence.person };
  const people = peopleOfOverride(override);
  return { schedule, id, person, people, ...away, startsAt, endsAt, author, comment };
}
