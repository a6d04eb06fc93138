/** The buttons of an incident's page that change something. Each action names the incident, and the server finds its alerts. */

import { useState } from 'preact/hooks';
import { isPageByHand } from '#base/lib/text/alert-names.ts';
import { withAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { missingScopeMessage } from '../../../core/access.ts';
import { useKeys } from '../../../core/keys.ts';
import { targetOf } from '../../alerts/actions/acks.tsx';
import { ActionMenu } from '../../alerts/actions/action-menu.tsx';
import { NoteForm } from '../../alerts/actions/note-buttons.tsx';
import { ROW_ACTIONS } from '../../alerts/actions/row-actions.ts';
import { isUnacked, type Row } from '../../alerts/list/rows.ts';
import { PageDialog } from '../../on-call/pages.tsx';
import { isUserAsked, type LiveState } from './live-state.ts';

/** Returns whether the user may answer alerts. Any other user sees no button that would only refuse. */
export function mayAct(): boolean {
  return missingScopeMessage('silence') === null;
}

interface ButtonsProps {
  /** The id of the incident, or the address of the link if the history has not answered. */
  readonly address: string;
  readonly title: string;
  /** The alert in the link that has opened the page. */
  readonly linked: string;
  /** Whether the history has answered. If not, a note goes to the alerts that the page shows. */
  readonly hasHistory: boolean;
  readonly live: LiveState;
  readonly onChange: () => void;
}

export function Buttons({ address, hasHistory, linked, live, onChange, title }: ButtonsProps) {
  const { details, responders, rows } = live;
  const [dialog, setDialog] = useState<'note' | 'responder' | null>(null);
  const [menu, setMenu] = useState<{ anchor: DOMRect; rows: readonly Row[] } | null>(null);
  const ownPages = responders.filter(
    (row) => row.alert.fingerprint === linked || isUserAsked(row, details),
  );
  const unanswered = [...rows, ...ownPages].filter(isUnacked);
  const isUrgent = unanswered.some(({ standing }) => standing === 'open');
  // Until the history answers, a responder sees only the request for help, whose address selects the incident's alerts.
  const isPageShown = rows.some(({ alert }) => isPageByHand(alert.labels));
  const scope = isPageShown ? undefined : { incident: address };
  // The user's own request for help is no alert of the incident, so it needs a request of its own.
  const acknowledge = (): void =>
    withAuthor(() => {
      const isAsked = ownPages.some(isUnacked);
      if (isAsked) ROW_ACTIONS.acknowledge(ownPages);
      if (!isAsked || rows.some(isUnacked)) ROW_ACTIONS.acknowledge(rows, scope);
    });
  useKeys('Incident', [
    { keys: 'a', does: 'Acknowledge', run: acknowledge },
    { keys: 'n', does: 'Add a note', run: () => setDialog('note') },
  ]);
  const close = (): void => setDialog(null);
  return (
    <>
      {unanswered.length > 0 && (
        <span class="answer">
          <Button kind={isUrgent ? 'primary' : 'plain'} icon="check" onClick={acknowledge}>
            Acknowledge
          </Button>
        </span>
      )}
      {rows.length > 0 && (
        // The second tap of a double tap on Acknowledge lands here, because that button has gone.
        <Button icon="person" onClick={({ detail }) => detail > 1 || setDialog('responder')}>
          Add a responder
        </Button>
      )}
      <Button icon="edit" onClick={() => setDialog('note')}>
        Note
      </Button>
      {rows.length > 0 && (
        <Button
          icon="dots"
          opensMenu
          onClick={({ currentTarget }) =>
            setMenu({ anchor: (currentTarget as Element).getBoundingClientRect(), rows })
          }
        >
          More
        </Button>
      )}
      {menu !== null && (
        <ActionMenu
          {...menu}
          scope={scope}
          details={details.get(menu.rows[0]?.alert.fingerprint ?? '')}
          main="acknowledge"
          form={null}
          isOfIncident
          onClose={() => setMenu(null)}
        />
      )}
      {dialog === 'responder' && (
        <PageDialog targets={[]} incident={{ address, title }} onPaged={onChange} onClose={close} />
      )}
      {dialog === 'note' && (
        <NoteForm
          {...(hasHistory || rows.length === 0 ? { incident: address } : targetOf(rows))}
          policies={null}
          onSaved={onChange}
          onClose={close}
        />
      )}
    </>
  );
}
