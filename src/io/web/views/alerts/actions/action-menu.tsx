/** The menu of an alert, a group or a selection, with every action but the main action. A form takes the place of the menu. */

import { useState } from 'preact/hooks';
import { isPageByHand } from '#base/lib/text/alert-names.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { copyText } from '../../../components/copy-text.ts';
import { Dialog } from '../../../components/dialog.tsx';
import type { IconName } from '../../../components/icon.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import { escalate } from '../../../components/notifications/escalate.ts';
import { incidentLinkOfAlert } from '../../../components/notifications/incident-link.ts';
import { narrowed, type Scope } from '../../../components/notifications/selection.ts';
import { counted } from '../../../core/counted.ts';
import { closing } from '../../../core/dialogs.ts';
import { pastPoint } from '../../../core/past.ts';
import { linkTo } from '../../../core/router.ts';
import { isOfColleague, isSameName, notAckedBy } from '../list/needs.ts';
import { canClose, isUnacked, mostUrgent, type Row } from '../list/rows.ts';
import { AckForm, untilMorning } from './ack-form.tsx';
import { acksOf, actionFor, targetOf, unacked } from './acks.tsx';
import './action-menu.css';
import { ForgetDialog } from './forget-dialog.tsx';
import { NoteForm, ReassignForm } from './note-buttons.tsx';
import { QuickSilence } from './quick-silence.tsx';
import { ROW_ACTIONS } from './row-actions.ts';
import { SendTo } from './send-to.tsx';

/** The actions that can have their own button beside the menu. */
export type MainAction = 'acknowledge' | 'takeOver' | 'close' | 'silence';

export interface OpenMenu {
  /** The alerts as they were when the menu opened. */
  readonly rows: readonly Row[];
  /** The group or the incident that `rows` stand for. An action covers the alerts that it has when the user chooses the action. */
  readonly scope?: Scope | undefined;
  /** The details of the alert. They are used only if `rows` has a single alert. */
  readonly details?: AlertDetails | undefined;
  readonly main: MainAction | null;
  /** The form to show at once, or null to show the menu first. */
  readonly form: 'ack' | 'forget' | 'note' | 'reassign' | 'silence' | null;
  readonly anchor: DOMRect;
}

interface ActionMenuProps extends OpenMenu {
  /** Whether the menu is on the page of an incident, which has its own buttons for a note and for its link. */
  readonly isOfIncident?: boolean;
  readonly onClose: () => void;
}

export function ActionMenu(props: ActionMenuProps) {
  const { anchor, details, isOfIncident, main, onClose, rows, scope } = props;
  const [form, setForm] = useState(props.form);
  const only = rows.length === 1 ? rows[0]?.alert : undefined;
  const open = rows.filter(isUnacked);
  const acks = acksOf(rows);
  const user = knownAuthor();
  const own = only && acks.find((ack) => isSameName(ack.author, user) && !ack.held);
  const firing = rows.filter(({ pending }) => pending === null);
  const policies = [...new Set(rows.flatMap(({ alert }) => alert.policies ?? []))];
  const ackable = own ? firing : open;
  if (form === 'ack')
    return (
      <AckForm
        target={own ? targetOf(rows) : unacked(rows, scope)}
        action={own ? 'edit' : actionFor(rows)}
        own={own}
        onClose={onClose}
      />
    );
  if (form === 'forget' && only) return <ForgetDialog alert={only} onClose={onClose} />;
  if (form === 'note')
    return <NoteForm {...targetOf(firing, scope)} policies={null} onClose={onClose} />;
  if (form === 'reassign')
    return <ReassignForm {...targetOf(firing, scope)} present={policies} onClose={onClose} />;
  if (form === 'silence') return <QuickSilence {...props} />;

  /** Renders an action if it applies to some alerts. If it applies to only a part of `rows`, it says to how many. */
  const item = (
    title: string,
    icon: IconName,
    { length }: readonly unknown[],
    action: OpenMenu['form'] | (() => unknown),
  ) => {
    if (pastPoint !== null || length === 0) return null;
    const choose = ({ detail }: MouseEvent): void => {
      // The menu can open under the finger, so the second tap of a double tap must choose nothing.
      if (detail > 1) return;
      if (typeof action !== 'function') return setForm(action);
      onClose();
      action();
    };
    return (
      <Button kind="quiet" icon={icon} needs="silence" onClick={choose}>
        {length < rows.length ? `${title} (${counted(length, 'alert')})` : title}
      </Button>
    );
  };
  const morning = untilMorning(rows, own, scope);
  const closable = rows.filter(canClose).map(({ alert }) => alert);
  // Escalating ends acknowledgements. So if some of the alerts are unanswered, only these alerts are escalated.
  const escalated = policies.length === 0 ? [] : open.length > 0 ? open : firing;
  const unansweredOnly = narrowed(scope, { name: '@acked', operator: '=', value: 'false' });
  const takeable = rows.some((row) => isOfColleague(row, user)) ? notAckedBy(rows, user) : [];
  const [first, ...others] = firing;
  // Alerts with different names seldom share an incident.
  const lead =
    first && others.every(({ name }) => name === first.name) && mostUrgent([first, ...others]);
  const heading = only ? titleOf(only.labels, only.annotations) : counted(rows.length, 'alert');
  return (
    <Dialog title={heading} isMenu anchor={anchor} onClose={onClose}>
      {main !== 'acknowledge' &&
        item('Acknowledge', 'check', open, () => ROW_ACTIONS.acknowledge(rows, scope))}
      {main !== 'silence' && item('Silence', 'silences', rows, 'silence')}
      {item(morning.title, 'moon', ackable, morning.run)}
      {item(
        own ? 'Change comment or duration' : 'Acknowledge with comment or duration',
        'pending',
        ackable,
        'ack',
      )}
      {main !== 'takeOver' &&
        item('Take over', 'person', takeable, () => ROW_ACTIONS.takeOver(rows, scope))}
      {item('Unacknowledge', 'refresh', acks, () => ROW_ACTIONS.unacknowledge(rows, scope))}
      {item('Escalate', 'up', escalated, () =>
        escalate(targetOf(escalated, open.length > 0 ? unansweredOnly : scope)),
      )}
      {item('Reassign', 'routing', firing, 'reassign')}
      {!isOfIncident && item('Add note', 'edit', firing, 'note')}
      {main !== 'close' &&
        item(
          only ? 'Close alert' : 'Close alerts',
          'cross',
          closable,
          () => (closing.value = { alerts: closable, scope }),
        )}
      {only && details?.noDataSince && item('Forget series', 'cross', firing, 'forget')}
      {lead && !isOfIncident && (
        <ButtonLink kind="quiet" icon="incidents" href={incidentLinkOfAlert(lead.alert)}>
          Open the incident
        </ButtonLink>
      )}
      {only && !isOfIncident && (
        <Button
          kind="quiet"
          icon="copy"
          onClick={() => void copyLink(only.fingerprint).then(onClose)}
        >
          Copy link
        </Button>
      )}
      {only && !isPageByHand(only.labels) && <SendTo labels={only.labels} kind="quiet" />}
    </Dialog>
  );
}

function copyLink(fingerprint: string): Promise<void> {
  return copyText('the link', new URL(linkTo(['alerts', fingerprint]), location.href).href);
}
