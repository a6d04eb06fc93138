/** Reports the messages that PagerDuty sends to other systems about the incidents of a service. None is imported. */

import { z } from 'zod';
import type { AddNote } from '../notes.ts';
import * as api from './api.ts';

const subscription = api.reference.extend({
  active: z.boolean().nullish(),
  description: api.text,
  filter: z.object({ id: api.text, type: api.text }).nullish(),
});

const extension = api.reference.extend({ extension_objects: api.listOf(api.reference) });

/** Reports the outgoing messages of one service. `owners` has the ids of the service and of its teams. */
export type NoteOutgoing = (owners: readonly string[], note: AddNote) => void;

export async function readOutgoing(reading: api.Reading): Promise<NoteOutgoing> {
  const read = async <T extends api.Reference>(field: string, item: z.ZodType<T>): Promise<T[]> =>
    (await api.readList(reading, { path: `/${field}`, field, item }, 'optional')) ?? [];
  // A note never shows the URL of a webhook, which may contain a secret.
  const all = [
    ...(await read('webhook_subscriptions', subscription))
      .filter(({ active }) => active !== false)
      .map(({ description, filter, id }) => ({
        title: `the webhook subscription "${description || id}"`,
        // Null stands for the whole account.
        ids: filter?.id && !filter.type?.startsWith('account') ? [filter.id] : null,
      })),
    ...(await read('extensions', extension)).map((each) => ({
      title: `the extension "${api.named(each).name}"`,
      ids: each.extension_objects.map(({ id }) => id),
    })),
  ];
  reading.notes.push({
    level: 'action',
    text: "The import does not read PagerDuty's connections to Slack, Microsoft Teams and Jira, or its incident workflows. Their messages stop, also for an intake that this report calls exact. For each channel that you need, add a receiver, and name it in the routes of the intake.",
    subject: null,
    isRoutine: true,
  });
  const { gaps } = reading.source;
  return (owners, note) => {
    if (gaps.isHidden('/webhook_subscriptions') || gaps.isHidden('/extensions'))
      note(
        'dropped',
        'The import could not read whether these services have webhooks or extensions.',
      );
    for (const { ids, title } of all)
      if (ids === null || ids.some((id) => owners.includes(id)))
        note(
          'action',
          'PagerDuty tells other systems of the incidents of these services, and Tocsin does not. To keep such a message, add a receiver, and name it in the routes of the intake. The addresses are in the saved answers.',
          title,
        );
  };
}
