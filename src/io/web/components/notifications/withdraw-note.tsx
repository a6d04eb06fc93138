/** The button that withdraws a note, and its confirmation. The server decides whether the user may withdraw that note. */

import { useState } from 'preact/hooks';
import { messageOf } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';
import { call } from '../../core/request.ts';
import { withAuthor } from '../account/author.tsx';
import { Button } from '../button.tsx';
import { Confirm } from '../confirm.tsx';
import { showMessage } from '../messages.tsx';

interface WithdrawNoteProps {
  /** The alert that has the note. Absent if `incident` is given. */
  readonly fingerprint?: string;
  /** The id of an incident. Each of its alerts then loses the note. */
  readonly incident?: string;
  readonly at: string;
  readonly text: string;
  readonly onWithdrawn: () => void;
}

export function WithdrawNote({ at, fingerprint, incident, onWithdrawn, text }: WithdrawNoteProps) {
  const [isAsking, setAsking] = useState(false);
  if (pastPoint !== null) return null;
  const withdraw = async (author: string): Promise<void> => {
    try {
      await call('POST /alerts/notes/withdraw', {
        body: {
          ...(fingerprint === undefined ? { incident } : { alerts: [fingerprint] }),
          at,
          author,
          text,
        },
      });
      showMessage('The note is withdrawn.');
      onWithdrawn();
    } catch (error) {
      showMessage(messageOf(error), { isProblem: true });
    }
  };
  return (
    <>
      <Button
        kind="quiet"
        icon="cross"
        name="Withdraw this note"
        needs="silence"
        onClick={() => setAsking(true)}
      />
      {isAsking && (
        <Confirm
          title="Withdraw this note?"
          does="Withdraw"
          onConfirm={() => withAuthor(withdraw)}
          onClose={() => setAsking(false)}
        >
          <p>Pages and views will leave it out. Messages that were already sent keep it.</p>
        </Confirm>
      )}
    </>
  );
}
