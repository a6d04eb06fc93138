/** The timeline events for a silence that is created, is edited or ends. */

import { z } from 'zod';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Actor } from '#commands/actor.ts';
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

function sentenceOf(event: SilenceFields & { readonly at: number }, subject: string): string {
  const { actor, at, createdBy: author, edits, endsAt, startsAt } = event;
  const plannedAt = startsAt > at ? startsAt : undefined;
  return silenceSentence({ author, actor, endsAt, plannedAt, isEdit: edits !== null }, subject);
}

export const silence = defineEvent('silence', SILENCE_FIELDS, {
  stage: 'input',
  subject: ({ createdBy }) => createdBy,
  label: () => 'silenced',
  text: silenceText,
  shortText(event) {
    const sentence = sentenceOf(event, event.matchers.map(matcherText).join(', '));
    return worded(sentence, { note: event.comment }).text;
  },
  concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
  storyLine(event, { labels }) {
    const { comment: note, createdBy, id, matchers } = event;
    if (!matchesAll(matchers, labels)) return null;
    const details = silenceName(id, createdBy);
    return { what: 'silence', ...worded(sentenceOf(event, 'it'), { note, details }) };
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

function endSentence(event: {
  readonly actor?: Actor | null | undefined;
  readonly cause: string;
  readonly createdBy: string;
}): string {
  const { actor = null, cause, createdBy } = event;
  const name = `the silence${createdBy && ` of ${createdBy}`}`;
  if (cause === 'its time was over') return `${name} ran out`;
  return `${actorName(actor)} ${cause === 'replaced' ? cause : 'ended'} ${name}`;
}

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
    shortText: endSentence,
    concerns: ({ matchers }, alerts) => alerts.isMatchedBy(matchers),
    // A replaced silence gets no line, because it continues under another id.
    storyLine: (event, { labels }) =>
      event.cause !== 'replaced' && matchesAll(event.matchers, labels)
        ? {
            what: 'silence',
            ...worded(endSentence(event), { details: silenceName(event.id, event.createdBy) }),
          }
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
