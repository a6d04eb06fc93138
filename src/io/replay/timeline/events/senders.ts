/** The timeline events of senders, which here are the clusters that forward alerts to this cluster. */

import { z } from 'zod';
import { shardDownLabels } from '#fold/sources/senders/senders.ts';
import { worded } from '#service/queries/wording/sentences.ts';
import { SENDER_CHANGES, type SenderChange } from '#state/transitions.ts';
import { ABOUT_LABELS, defineEvent } from '../event-definition.ts';
import { labelsField, storedAs } from '../event-fields.ts';

const CHANGE_TEXTS: Readonly<Record<SenderChange, string>> = {
  expected: 'is listed by another shard, and has not announced itself yet',
  up: 'announces itself',
  down: 'is down: its announcements are overdue',
  retired: 'is retired: the other shards no longer list it',
  goodbye: 'no longer forwards to this cluster',
  forgotten: 'was forgotten on request',
  expired: 'was forgotten: it has been down or gone for too long',
};

export const sender = defineEvent(
  'sender',
  { sender: z.string(), change: z.enum(SENDER_CHANGES) },
  {
    stage: 'input',
    subject: (event) => event.sender,
    concerns: (event, alerts) => alerts.select(shardDownLabels(event.sender)),
    text: ({ change }) => CHANGE_TEXTS[change],
    fromTransition: {
      sender: ({ kind, ...changed }, position) => [{ ...position, what: kind, ...changed }],
    },
  },
);

export const held = defineEvent(
  'held',
  {
    labels: labelsField,
    fingerprint: storedAs<never>(z.string()),
    sender: z.string(),
    /** Present if the alert is held because it may be moving to another shard, and not because its sender is silent. */
    isMoving: z.literal(true).optional(),
  },
  {
    ...ABOUT_LABELS,
    stage: 'alert',
    lineKind: 'held',
    sentence({ isMoving, sender: name }) {
      const why = isMoving
        ? `shard ${name} no longer sends it, and it may be moving to another shard`
        : `its sender ${name} could not refresh it`;
      return worded(`it does not expire: ${why}`);
    },
    fromTransition: {
      held: ({ isMoving, labels, sender: name }, position) => [
        { ...position, what: 'held', labels, sender: name, ...(isMoving && { isMoving }) },
      ],
    },
  },
);
