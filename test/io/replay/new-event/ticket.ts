/** An event that Tocsin does not have, written as the recipe says. A note that is the number of a ticket causes it. */

import { z } from 'zod';
import { ABOUT_LABELS, defineEvent } from '../../../../src/io/replay/timeline/event-definition.ts';
import { labelsField } from '../../../../src/io/replay/timeline/event-fields.ts';
import { worded } from '../../../../src/io/service/queries/wording/sentences.ts';

export const ticket = defineEvent(
  'ticket',
  { fingerprint: z.string(), labels: labelsField, author: z.string(), ticket: z.string() },
  {
    ...ABOUT_LABELS,
    stage: 'alert',
    lineKind: 'escalation',
    sentence: (event, { name = 'it' }) =>
      worded(`${event.author} filed ${name} as ${event.ticket}`),
    fromTransition: {
      noted: ({ author, fingerprint, labels, text }, position) => [
        { ...position, what: 'ticket', fingerprint, labels, author, ticket: text },
      ],
    },
  },
);
