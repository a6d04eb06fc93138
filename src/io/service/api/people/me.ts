/** The API schemas below `/tocsin/v1/me`, with which people see, test and change their own channels. */

import { z } from 'zod';
import { OWN_CHANNEL_TYPES } from '#commands/on-call/channel-codes.ts';
import { inQuery, json, type Operations } from '../operation.ts';
import { messageList } from '../problems.ts';
import { receiverTestedSchema } from '../receivers.ts';

/** The most channels in one request. The wanted channels wait in the state until their code is verified. */
const OWN_CHANNELS_MAX = 20;

const type = z.enum(OWN_CHANNEL_TYPES);
const urgency = z.enum(['high', 'low']);

const ownChannelSchema = z.strictObject({
  type,
  to: z
    .union([z.string().max(64), z.int()])
    .describe(
      'The phone number, the topic of ntfy, the user key of Pushover, or the chat id of Telegram. A topic and a user key are shown as a mask, and that mask keeps them.',
    ),
  after: z
    .string()
    .max(32)
    .nullish()
    .describe('How long after a page has reached the person this channel is used, such as `5m`.'),
  urgency: urgency
    .nullish()
    .describe(
      'The urgency of the policies that use this channel. Null means all policies. If absent, a new SMS gets `high` where another channel takes the quiet messages, and any other channel serves all policies.',
    ),
});

export type OwnChannel = z.infer<typeof ownChannelSchema>;

export const ownChannelsSchema = z.strictObject({
  channels: z.array(ownChannelSchema).max(OWN_CHANNELS_MAX).readonly(),
});

export type OwnChannels = z.infer<typeof ownChannelsSchema>;

const pendingSchema = z.object({
  type,
  to: z.string().describe('Where the code was sent, or a mask.'),
  endsAt: z.string().describe('When the code expires.'),
  triesLeft: z.number(),
});

export type PendingCode = z.infer<typeof pendingSchema>;

export const changedChannelsSchema = z.object({
  channels: z.array(ownChannelSchema).readonly().describe('The channels that apply now.'),
  pending: pendingSchema.optional().describe('Present with status 202: the code that was sent.'),
  warningParts: messageList('The warnings about the channels.'),
});

export type ChangedChannels = z.infer<typeof changedChannelsSchema>;

export const codeSchema = z.strictObject({ code: z.string().describe('The six digits.') });

export const ownTestSchema = z.strictObject({
  integration: z
    .string()
    .optional()
    .describe('The key of one channel, such as `ana/twilio[0]`. By default, all are tested.'),
});

export const ownOverviewSchema = z.lazy(() =>
  z.object({
    person: z.string(),
    isOfFile: z.boolean().describe('Whether the configuration file defines the person.'),
    types: z.array(type).readonly().describe('The types of channel that the person can add.'),
    ntfyServer: z.string().nullable().describe('The ntfy server of `global`, or null.'),
    integrations: z
      .array(
        z.object({
          integration: z.string().describe('The key of the channel, such as `ana/twilio[0]`.'),
          title: z.string().describe('The kind of channel in words, such as `SMS`.'),
          after: z.string().optional(),
          urgency: urgency.optional(),
          channel: ownChannelSchema.optional().describe('Present if the person can change it.'),
        }),
      )
      .readonly()
      .describe('All channels of the person, in the order in which a page uses them.'),
    topics: z
      .array(z.object({ server: z.string(), name: z.string() }))
      .readonly()
      .optional()
      .describe(
        'The secret ntfy topics of a person of the API. Present only with `topics=true` and `--accounts`, for a signed-in person with the scope `silence`.',
      ),
    pending: pendingSchema.nullable().describe('The code that waits to be verified, or null.'),
  }),
);

export type OwnOverview = z.infer<typeof ownOverviewSchema>;

export const ME_OPERATIONS = {
  overview: {
    method: 'GET',
    path: '/me/overview',
    scope: 'read',
    summary: "All channels of the client's person, and which of them the person can change.",
    parameters: [
      inQuery(
        'topics',
        'With `true`, the answer has the ntfy topics, so that a phone can subscribe.',
        z.boolean(),
      ),
    ],
    answer: json(ownOverviewSchema),
  },
  channels: {
    method: 'GET',
    path: '/me/channels',
    scope: 'read',
    summary: "The channels of the client's person that use a provider in `global`.",
    answer: json(ownChannelsSchema),
  },
  putChannels: {
    method: 'PUT',
    path: '/me/channels',
    scope: 'silence',
    summary:
      'Replaces these channels. A new destination gets a code, the status is 202, and nothing changes yet.',
    body: json(ownChannelsSchema),
    answer: json(changedChannelsSchema),
    canWait: true,
  },
  verify: {
    method: 'POST',
    path: '/me/channels/verify',
    scope: 'silence',
    summary: 'Applies the change that waits for this code.',
    body: json(codeSchema),
    answer: json(changedChannelsSchema),
  },
  test: {
    method: 'POST',
    path: '/me/channels/test',
    scope: 'silence',
    needs: 'state',
    catchUp: 'if-possible',
    summary: "Sends a test notification to the channels of the client's person, from this node.",
    body: json(ownTestSchema),
    answer: json(receiverTestedSchema),
  },
} as const satisfies Operations;
