/** Lists the notes of a past incident, each with its author and its time. */

import type { IncidentRow } from '#service/api/incidents.ts';
import { Time } from '../time/time.tsx';
import './past-notes.css';

export function PastNotes({ notes }: Pick<IncidentRow, 'notes'>) {
  if (notes.length === 0) return null;
  return (
    <ul class="past-notes" aria-label="Notes">
      {notes.map(({ at, author, text }) => (
        <li key={`${at} ${author} ${text}`}>
          <bdi>{text}</bdi>
          <p class="soft small">
            <bdi>{author}</bdi>, <Time at={at} />
          </p>
        </li>
      ))}
    </ul>
  );
}
