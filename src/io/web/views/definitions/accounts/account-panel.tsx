/** Lets an admin invite a person, change the role, and end the account. People and the guided setup both show it. */

import { useEffect, useState } from 'preact/hooks';
import type { AccountRow, InvitationAnswer } from '#service/api/people/accounts.ts';
import type { Warning } from '#service/api/problems.ts';
import { Button } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { SelectField } from '../../../components/fields.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { Time } from '../../../components/time/time.tsx';
import { useAction } from '../../../components/use-action.ts';
import { signedInName } from '../../../core/access.ts';
import { useData } from '../../../core/data.ts';
import { call } from '../../../core/request.ts';
import { isLocalUrl } from '../node-url.ts';
import { ServerWarnings, showLateWarnings } from '../warnings/warnings.tsx';
import { warningsIn } from '../warnings/words.ts';
import { addedPerson, useAccounts } from './logins.ts';

type Role = AccountRow['role'];

const ROLES: readonly (readonly [Role, string])[] = [
  ['viewer', 'Viewer: only reads'],
  ['responder', 'Responder: answers and silences'],
  ['editor', 'Editor: also edits checks and schedules'],
  ['admin', 'Admin: does everything'],
];

const STATUS_TEXTS = {
  none: 'has no account.',
  invited: 'is invited, and has no password yet. A new link replaces the earlier link.',
  expired: 'did not use the invitation in time, and needs a new link.',
  active: 'has a password. If it is forgotten, make a new link.',
} as const;

interface AccountPanelProps {
  readonly person: string;
  /** If true, the person was just added, and is invited at once, unless the node has single sign-on. */
  readonly isNew?: boolean;
}

export function AccountPanel({ isNew = false, person }: AccountPanelProps) {
  const accounts = useAccounts();
  const account = accounts.value?.find((each) => each.person === person);
  const [chosen, choose] = useState<Role>();
  const [invitation, setInvitation] = useState<InvitationAnswer | null>(null);
  const [warnings, setWarnings] = useState<readonly Warning[]>([]);
  const [isEnding, setEnding] = useState(false);
  const { isBusy, problem, run } = useAction();
  const role = chosen ?? account?.role ?? 'responder';
  const isOwn = signedInName() === person;
  const change = async <T extends Pick<InvitationAnswer, 'warningParts'>>(
    request: Promise<T>,
  ): Promise<T> => {
    const answer = await request;
    // An admin who gives up their own role no longer sees this panel.
    if (isOwn) void showLateWarnings('Your account has changed', { warnings: warningsIn(answer) });
    else setWarnings(warningsIn(answer));
    accounts.refresh();
    return answer;
  };
  const invite = async (): Promise<void> => {
    const body = { role: chosen };
    setInvitation(await change(call('POST /people/{name}/invitation', { name: person, body })));
  };
  const saveRole = async (next = role): Promise<void> => {
    await change(call('PUT /people/{name}/account', { name: person, body: { role: next } }));
    showMessage(`${person} now has the role ${next}.`);
  };
  const pickRole = (next: Role): void => {
    choose(next);
    // The admin is about to send the link, and expects it to have the role that is shown beside it.
    if (invitation !== null && !isOwn) run(() => saveRole(next));
  };
  const end = async (): Promise<void> => {
    await change(call('DELETE /people/{name}/account', { name: person }));
    setInvitation(null);
  };
  const methods = useData('/login/methods').value;
  const hasSingleSignOn = methods && (methods.oidc || methods.proxy !== undefined);
  useEffect(() => {
    if (isNew && hasSingleSignOn === false) run(invite);
  }, [hasSingleSignOn]);
  if (accounts.value === null)
    return accounts.problem === null ? <Loading /> : <Problem message={accounts.problem} />;
  const admins = accounts.value.filter((each) => each.role === 'admin' && each.status === 'active');
  const lastAdminNote = admins.length === 1 && admins[0] === account && (
    <Note tone="warn">No other admin can sign in with an account.</Note>
  );
  const isRoleChanged = account !== undefined && account.role !== role;
  return (
    <div class="travel">
      {invitation === null ? (
        <p>
          <bdi>{person}</bdi> {STATUS_TEXTS[account?.status ?? 'none']}
          {hasSingleSignOn && account === undefined && ' Single sign-on needs no invitation.'}
        </p>
      ) : (
        <InvitationLink person={person} {...invitation} />
      )}
      <SelectField label="Role" value={role} options={ROLES} onInput={pickRole} />
      {isOwn && isRoleChanged && role !== 'admin' && (
        <Note tone="warn">This is your own account. Only an admin can change the role back.</Note>
      )}
      {isRoleChanged && lastAdminNote}
      <ServerWarnings warnings={warnings} />
      <Problem message={problem} />
      <div class="bar">
        {isRoleChanged ? (
          <Button kind="primary" disabled={isBusy} onClick={() => run(() => saveRole())}>
            Change the role
          </Button>
        ) : (
          <Button icon="link" disabled={isBusy} onClick={() => run(invite)}>
            {account === undefined ? 'Invite' : 'Make a new link'}
          </Button>
        )}
        {account !== undefined && !isNew && (
          <Button kind="quiet" onClick={() => setEnding(true)}>
            End the account
          </Button>
        )}
      </div>
      {isEnding && (
        <Confirm
          title={isOwn ? 'End your own account?' : `End the account of ${person}?`}
          does="End account"
          onConfirm={() => run(end)}
          onClose={() => setEnding(false)}
        >
          <p>
            Its password, invitation and sessions stop working at once. <bdi>{person}</bdi> is still
            paged.
          </p>
          {lastAdminNote}
        </Confirm>
      )}
    </div>
  );
}

function InvitationLink({
  expiresAt,
  externalUrl,
  person,
  url,
}: InvitationAnswer & { readonly person: string }) {
  // An admin may browse on the node's own machine, where a colleague is not.
  const link = isLocalUrl(url) ? (externalUrl ?? url) : url;
  return (
    <>
      <p>
        Send this link to <bdi>{person}</bdi> in a private message.{' '}
        <strong>Copy it now: it is not shown again.</strong>
      </p>
      <Command name="the link" text={link} />
      <p class="soft small">
        It works once, until <Time at={expiresAt} as="minute" />.
        {link !== url &&
          ' If your colleagues open Tocsin at another address, put that address before the #.'}
      </p>
      {isLocalUrl(link) && (
        <Note tone="warn">
          This link opens only on this machine. Before the #, put an address of Tocsin that your
          colleague can reach.
        </Note>
      )}
    </>
  );
}

/** Invites the person whom the editor has just added. Shows nothing at other times. */
export function AddedPersonDialog() {
  const [person, setPerson] = useState(addedPerson.peek());
  useEffect(() => {
    addedPerson.value = null;
  }, []);
  if (person === null) return null;
  return (
    <Dialog title={`Invite ${person}`} onClose={() => setPerson(null)}>
      <AccountPanel isNew person={person} />
      <div class="actions">
        <Button onClick={() => setPerson(null)}>Done</Button>
      </div>
    </Dialog>
  );
}
