/** The operations of Alertmanager's API v2 that the subcommands call. A real Alertmanager answers them too. */

import { z } from 'zod';
import {
  alertSchema,
  silenceIdSchema,
  silenceSchema,
  type PostedAlert,
  type PostedSilence,
} from '#service/api/alertmanager.ts';
import { stringList } from '#service/api/common-schemas.ts';
import { inQuery, json } from '#service/api/operation.ts';
import type { NodeOperation } from './node-operations.ts';

const ALERTS = { root: '/api/v2', path: '/alerts' } as const;
const SILENCES = { root: '/api/v2', path: '/silences' } as const;
const SILENCE = { root: '/api/v2', path: '/silence/{id}' } as const;
const NO_ANSWER = json(z.unknown());

/** Alertmanager leaves out an empty `generatorURL`, and its older releases have no `mutedBy`. */
const listedAlertSchema = alertSchema.extend({
  generatorURL: z.string().default(''),
  status: alertSchema.shape.status.extend({ mutedBy: stringList.default([]) }),
});

export const API_V2 = {
  listAlerts: {
    ...ALERTS,
    method: 'GET',
    parameters: (
      ['filter', 'active', 'silenced', 'inhibited', 'unprocessed', 'receiver'] as const
    ).map((name) => inQuery(name, '')),
    answer: json(z.array(listedAlertSchema)),
  },
  pushAlerts: {
    ...ALERTS,
    method: 'POST',
    body: json(z.custom<PostedAlert[]>()),
    answer: NO_ANSWER,
  },
  listSilences: {
    ...SILENCES,
    method: 'GET',
    parameters: [inQuery('filter', '')],
    answer: json(z.array(silenceSchema)),
  },
  postSilence: {
    ...SILENCES,
    method: 'POST',
    body: json(z.custom<PostedSilence>()),
    answer: json(silenceIdSchema),
  },
  getSilence: { ...SILENCE, method: 'GET', answer: json(silenceSchema) },
  expireSilence: { ...SILENCE, method: 'DELETE', answer: NO_ANSWER },
} as const satisfies Record<string, NodeOperation>;
