/** The timeline event for an override of a schedule. */

import { z } from 'zod';
import { peopleOfOverride } from '../../../../commands/on-call/overrides.ts';
import { namesText } from '../../../../projections/on-call/schedules/names-text.ts';
import type { Override } from '../../../../projections/tables/on-call/overrides.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import { authorName, bySuffix } from '../../../queries/wording/sentences.ts';
import { anySelected, defineEvent } from '../event-definition.ts';
import { actorField, actorSuffix, timeField } from '../event-fields.ts';

/** An override of a schedule was created, or cancelled. */
export const override = defineEvent(
  ['override', 'cancel'],
  {
    schedule: z.string(),
    id: z.string(),
    /** If the state is unknown, a cancellation has empty values in the fields from `person` to `comment`. */
    person: z.string(),
    /** Everybody whom the override puts on call. `person` is the first of them, or an empty string. */
    people: z.array(z.string()).readonly(),
    startsAt: timeField,
    endsAt: timeField,
    author: z.string(),
    comment: z.string(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ schedule }) => schedule,
    text({ actor, author, comment, endsAt, id, people, startsAt, what }) {
      const by = actorSuffix(actor ?? undefined);
      if (what === 'cancel')
        return `override ${id}${people.length === 0 ? '' : ` for ${namesText(people)}`} is cancelled${by}`;
      const why = comment === '' ? '' : `: ${comment}`;
      return `${namesText(people)} from ${timeText(startsAt)} until ${timeText(endsAt)}, override ${id} by ${author}${by}${why}`;
    },
    label: ({ what }) => (what === 'cancel' ? 'override cancelled' : what),
    shortText({ actor, author, comment, endsAt, people, startsAt, what }) {
      if (what === 'cancel')
        return `override${people.length === 0 ? '' : ` for ${namesText(people)}`} is cancelled${bySuffix(actor)}`;
      const why = comment === '' ? '' : `: ${comment}`;
      return `${namesText(people)} from ${timeText(startsAt)} until ${timeText(endsAt)}, by ${authorName({ author, actor })}${why}`;
    },
    concerns: anySelected,
    fromTransition: {
      overridden: ({ actor, override: row, schedule }, position) => [
        { ...position, what: 'override', schedule, ...overrideFields(row), actor },
      ],
      overrideCancelled: ({ actor, override: row, schedule }, position) => [
        { ...position, what: 'cancel', schedule, ...overrideFields(row), actor },
      ],
    },
    fromCommand: {
      override({ actor = null, schedule, ...row }, position) {
        return [{ ...position, what: 'override', schedule, ...overrideFields(row), actor }];
      },
      cancelOverride({ actor = null, id, schedule }, position) {
        const unknown = { person: '', people: [], startsAt: 0, endsAt: 0, author: '', comment: '' };
        return [{ ...position, what: 'cancel', schedule, id, ...unknown, actor }];
      },
    },
  },
);

function overrideFields(override: Omit<Override, 'at'>) {
  const { author, comment, endsAt, id, person, startsAt } = override;
  return { id, person, people: peopleOfOverride(override), startsAt, endsAt, author, comment };
}
