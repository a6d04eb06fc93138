/** Lists the notes of a past incident, each with its author and its time. */

import type { IncidentAnswer } from '#service/api/incidents.ts';
import { Time } from '../time/time.tsx';
import { WithdrawNote } from './withdraw-note.tsx';
import './past-notes.css';

type PastNotesProps = Pick<IncidentAnswer, 'fingerprint' | 'notes'> & {
  readonly onChange: () => void;
};

export function PastNotes({ fingerprint, notes, onChange }: PastNotesProps) {
  if (notes.length === 0) return null;
  return (
    <ul class="past-notes" aria-label="Notes">
      {notes.map(({ at, author, text }) => (
        <li key={`${at} ${author} ${text}`}>
          <WithdrawNote fingerprint={fingerprint} at={at} text={text} onWithdrawn={onChange} />
          <bdi>{text}</bdi>
          <p class="soft small">
            <bdi>{author}</bdi>, <Time at={at} />
          </p>
        </li>
      ))}
    </ul>
  );
}
