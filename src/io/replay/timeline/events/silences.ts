/** The timeline events for a silence that is created, is edited or ends. */

import { z } from 'zod';
import { channelSuffix } from '../../../../commands/actor.ts';
import { matcherText } from '../../../../commands/matchers.ts';
import { matchesAll } from '../../../../projections/match/matching.ts';
import { timeText } from '../../../lib/time/time-text.ts';
import { roundedSpan, silenceName } from '../../../queries/wording/names.ts';
import { defineEvent } from '../event-definition.ts';
import { actorField, actorSuffix, openEnum, timeField } from '../event-fields.ts';

const matchersField = z
  .array(z.object({ name: z.string(), op: z.enum(['=', '!=', '=~', '!~']), value: z.string() }))
  .readonly();

const SILENCE_FIELDS = {
  id: z.string(),
  /** The id of the silence that this silence edits or replaces; null for a new silence. */
  edits: z.string().nullable(),
  matchers: matchersField,
  startsAt: timeField,
  endsAt: timeField,
  /** The name that the client gave, which is not verified. The authenticated name is in `actor`. */
  createdBy: z.string(),
  comment: z.string(),
  actor: actorField,
};

function silenceText(
  { actor, comment, edits, endsAt, id, matchers }: z.input<z.ZodObject<typeof SILENCE_FIELDS>>,
  idSuffix: string,
): string {
  const what = `${matchers.map(matcherText).join(', ')} until ${timeText(endsAt)}`;
  const changes = edits === null ? '' : edits === id ? ', edited' : `, replaces ${edits}`;
  const why = comment === '' ? '' : `: ${comment}`;
  return `${what}${idSuffix}${changes}${actorSuffix(actor)}${why}`;
}

export const silence = defineEvent('silence', SILENCE_FIELDS, {
  stage: 'input',
  subject: ({ createdBy }) => createdBy,
  label: () => 'silenced',
  text: (event) => silenceText(event, `, silence ${event.id}`),
  shortText: (event) => silenceText(event, ''),
  concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
  storyLine({ actor, at, comment, createdBy, edits, endsAt, id, matchers, startsAt }, { labels }) {
    if (!matchesAll(matchers, labels)) return null;
    const name = `${silenceName(id, createdBy)}${channelSuffix(actor)}${edits === null ? '' : ' was edited and'}`;
    const span = roundedSpan(endsAt - Math.max(startsAt, at));
    const begins = startsAt > at ? `, from ${roundedSpan(startsAt - at)} later on` : '';
    const why = comment === '' ? '' : ` (${comment})`;
    return { what: 'silence', text: `${name} holds for ${span}${begins}${why}` };
  },
  fromTransition: {
    silence({ actor, edits, id, silence: row }, position) {
      const { comment, createdBy, endsAt, matchers, startsAt } = row;
      const fields = { matchers, startsAt, endsAt, createdBy, comment, actor };
      return [{ ...position, what: 'silence', id, edits, ...fields }];
    },
  },
  fromCommand: {
    silence(command, position) {
      const { actor = null, comment, createdBy, endsAt, freshId, matchers, startsAt } = command;
      const edits = command.id === '' ? null : command.id;
      const fields = { matchers, startsAt, endsAt, createdBy, comment, actor };
      return [{ ...position, what: 'silence', id: edits ?? freshId, edits, ...fields }];
    },
  },
});

/**
 * A silence ended. The fold reports no transition if a silence reaches its scheduled end, so `timeline.ts` creates
 * those events.
 */
export const expired = defineEvent(
  'expired',
  {
    id: z.string(),
    cause: openEnum<'its time was over' | 'by hand' | 'replaced'>(),
    matchers: matchersField,
    /** Who created the silence. Who ended it is in `actor`. */
    createdBy: z.string(),
    /** Absent if the silence reached its scheduled end. */
    actor: actorField.optional(),
  },
  {
    stage: 'input',
    subject: ({ createdBy }) => createdBy,
    text: ({ actor, cause, id }) => `silence ${id}: ${cause}${actorSuffix(actor)}`,
    label: () => 'silence ended',
    shortText: ({ actor, cause }) => cause + actorSuffix(actor),
    concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
    // A replaced silence gets no line, because it continues under another id.
    storyLine: ({ cause, createdBy, id, matchers }, { labels }) =>
      cause !== 'replaced' && matchesAll(matchers, labels)
        ? { what: 'silence', text: `${silenceName(id, createdBy)} ended: ${cause}` }
        : null,
    fromTransition: {
      expired: ({ actor, cause, id, silence: { createdBy, matchers } }, position) => [
        { ...position, what: 'expired', id, matchers, createdBy, cause, actor },
      ],
    },
    fromCommand: {
      expireSilence: ({ actor = null, id }, position) => [
        { ...position, what: 'expired', id, cause: 'by hand', actor, matchers: [], createdBy: '' },
      ],
    },
  },
);
