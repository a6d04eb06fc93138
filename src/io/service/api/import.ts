/**
 * The API schemas for `POST /tocsin/v1/import`. It imports the silences and the notification log of another alerter, so
 * that Tocsin does not repeat its notifications.
 */

import { z } from 'zod';
import { json, type Operations } from './operation.ts';

const epochMs = z.int().min(0).max(281_474_976_710_655).describe('Epoch milliseconds.');
const hashes = z
  .array(z.string().regex(/^[\da-f]{16}$/, 'must be 16 hexadecimal digits'))
  .describe('Alerts, each identified by the XXH64 hash of its labels.');

const silenceSchema = z
  .looseObject({
    id: z.string().regex(/^[\dA-Za-z-]{1,36}$/, 'must be letters, digits and hyphens'),
    endsAt: z.string().describe('RFC 3339.'),
  })
  .describe("A silence as Alertmanager's API v2 has it.");

const notificationSchema = z
  .object({
    group: z.string().describe('The key of the group: `{}/{team="x"}:{alertname="y"}`.'),
    receiver: z.string(),
    integration: z.string().min(1).describe('The type of the channel, such as `webhook`.'),
    index: z
      .int()
      .min(0)
      .describe(
        'The index of the channel among the channels of the same type in the receiver, from 0.',
      ),
    at: epochMs,
    expiresAt: epochMs,
    firing: hashes,
    resolved: hashes,
  })
  .describe('The last notification of one group to one channel.');

export const importSchema = z.object({
  silences: z.array(silenceSchema).readonly().default([]),
  notifications: z.array(notificationSchema).readonly().default([]),
});

export type ImportedSilence = z.infer<typeof silenceSchema>;
export type ImportedNotification = z.infer<typeof notificationSchema>;
export type ImportRequest = z.infer<typeof importSchema>;

export const importedSchema = z.lazy(() =>
  z.object({
    silences: z.number().describe('The number of silences that were imported.'),
    ended: z.number().describe('The number of silences that were skipped because they have ended.'),
    known: z
      .number()
      .describe('The number of silences that were skipped because their id already exists.'),
    groups: z.number().describe('The number of groups whose last notifications were imported.'),
    refused: z
      .array(z.object({ id: z.string(), reason: z.string() }))
      .describe('Silences that cannot be stored.'),
  }),
);

export type ImportAnswer = z.infer<typeof importedSchema>;

export const IMPORT_OPERATIONS = {
  create: {
    method: 'POST',
    path: '/import',
    scope: 'admin',
    needs: 'state',
    hasLargeBody: true,
    summary: 'Imports the silences and notification log of another alerter.',
    body: json(importSchema),
    answer: json(importedSchema),
  },
} as const satisfies Operations;
