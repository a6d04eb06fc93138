/** The timeline events for a silence that is created, is edited or ends. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import { matcherText } from '#commands/matchers.ts';
import { silenceName } from '#service/queries/wording/names.ts';
import { actorName, silenceSentence, worded } from '#service/queries/wording/sentences.ts';
import { matchesAll } from '#state/match/matching.ts';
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

type SilenceFields = z.input<z.ZodObject<typeof SILENCE_FIELDS>>;

function silenceText({ actor, comment, edits, endsAt, id, matchers }: SilenceFields): string {
  const what = `${matchers.map(matcherText).join(', ')} until ${timeText(endsAt)}`;
  const changes = edits === null ? '' : edits === id ? ', edited' : `, replaces ${edits}`;
  return `${what}, silence ${id}${changes}${actorSuffix(actor)}${comment && `: ${comment}`}`;
}

export const silence = defineEvent('silence', SILENCE_FIELDS, {
  stage: 'input',
  subject: ({ createdBy }) => createdBy,
  label: () => 'silenced',
  text: silenceText,
  sentence(event, { name = event.matchers.map(matcherText).join(', ') }) {
    const { actor, at, comment: note, createdBy: author, edits, endsAt, id, startsAt } = event;
    const plannedAt = startsAt > at ? startsAt : undefined;
    const sentence = silenceSentence(
      { author, actor, endsAt, plannedAt, isEdit: edits !== null },
      name,
    );
    return worded(sentence, { note, details: silenceName(id, author) });
  },
  concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
  lineKind: 'silence',
  isAbout: ({ matchers }, { labels }) => matchesAll(matchers, labels),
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
    sentence({ actor = null, cause, createdBy, id }) {
      const name = `the silence${createdBy && ` of ${createdBy}`}`;
      const ended = `${actorName(actor)} ${cause === 'replaced' ? cause : 'ended'} ${name}`;
      const sentence = cause === 'its time was over' ? `${name} ran out` : ended;
      return worded(sentence, { details: silenceName(id, createdBy) });
    },
    concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
    lineKind: 'silence',
    // A replaced silence gets no line, because it continues under another id.
    isAbout: ({ cause, matchers }, { labels }) =>
      cause !== 'replaced' && matchesAll(matchers, labels),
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
