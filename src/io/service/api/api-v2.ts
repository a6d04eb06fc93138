/** The operations of Alertmanager's API v2 that the subcommands and the browser call. A real Alertmanager answers them too. */

import { z } from 'zod';
import {
  alertSchema,
  ownedAlertSchema,
  silenceIdSchema,
  silenceSchema,
  type PostedAlert,
  type PostedSilence,
} from './alertmanager.ts';
import { stringList } from './common-schemas.ts';
import { inQuery, json, type Operation } from './operation.ts';

const ALERTS = { root: '/api/v2', path: '/alerts' } as const;
const SILENCES = { root: '/api/v2', path: '/silences' } as const;
const SILENCE = { root: '/api/v2', path: '/silence/{id}' } as const;
const NO_ANSWER = json(z.unknown());

/** Alertmanager leaves out an empty `generatorURL`, and its older releases have no `mutedBy`. */
const listedAlertSchema = ownedAlertSchema.extend({
  generatorURL: z.string().default(''),
  status: alertSchema.shape.status.extend({ mutedBy: stringList.default([]) }),
});

export const API_V2 = {
  listAlerts: {
    ...ALERTS,
    method: 'GET',
    parameters: (
      [
        'filter',
        'active',
        'silenced',
        'inhibited',
        'unprocessed',
        'receiver',
        'owners',
        'standing',
      ] as const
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
} as const satisfies Record<string, Partial<Operation> & { readonly root: string }>;
