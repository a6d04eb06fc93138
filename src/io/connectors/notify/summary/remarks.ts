/** Finds what people have said about the alerts of a page, for webhooks and for templates that use no summary. */

import type { OnCallData } from '#base/template/on-call-data.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { newestNoteOf } from './notes.ts';
import type { Summarized } from './sections.ts';
import { reassignerOf } from './story.ts';

type Remarks = Pick<OnCallData, 'note' | 'reassignedBy' | 'reassignedTo'>;

/** Returns the newest note, and who has reassigned the alerts. Returns undefined if there is neither. */
export function remarksOf(delivery: Summarized): Remarks | undefined {
  const { reassigned } = delivery.notification.onCall ?? {};
  if (reassigned) return { reassignedBy: reassigned.author, reassignedTo: reassigned.to };
  const hasNotes = (delivery.state?.().notes.size ?? 0) > 0;
  const firing = hasNotes ? delivery.notification.alerts.filter(({ resolved }) => !resolved) : [];
  // The search looks at a limited number of alerts, so it need not yield.
  const note = hasNotes ? runToCompletion(newestNoteOf(delivery, firing))?.note : undefined;
  const reassignedBy = reassignerOf(delivery) || undefined;
  if (note === undefined && reassignedBy === undefined) return undefined;
  return {
    reassignedBy,
    note: note && { text: note.text, author: note.author },
  };
}
