/** The timeline event for series that a person has forgotten. */

import { z } from 'zod';
import { actionSentence, worded } from '#service/queries/wording/sentences.ts';
import { defineEvent } from '../event-definition.ts';
import { actorField } from '../event-fields.ts';

export const forget = defineEvent(
  'forget',
  {
    /** The pattern, or words that name the alert whose series were forgotten. */
    series: z.string(),
    count: z.number(),
    author: z.string(),
    actor: actorField,
  },
  {
    stage: 'input',
    subject: ({ series }) => series,
    // The `resolved` event of each alert says who has forgotten its series.
    concerns: () => false,
    label: () => 'forgotten',
    sentence: (event) => worded(actionSentence(event, `forgot ${event.count} series`)),
    fromTransition: {
      seriesForgotten: ({ actor, author, count, subject }, position) => [
        { ...position, what: 'forget', series: subject, count, author, actor },
      ],
    },
    fromCommand: {
      forgetSeries({ byHand, ids }, position) {
        if (byHand === undefined) return [];
        const { actor, author, subject } = byHand;
        return [{ ...position, what: 'forget', series: subject, count: ids.length, author, actor }];
      },
    },
  },
);
