/** Lists the tokens of the API, and lets an admin make and revoke them. */

import { useState } from 'preact/hooks';
import type { CreatedToken, TokenRow } from '#service/api/people/accounts.ts';
import { Button } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { SelectField, TextField } from '../../../components/fields.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { showError } from '../../../components/show-error.ts';
import { submitWith } from '../../../components/submit.ts';
import { Time } from '../../../components/time/time.tsx';
import { InputError, useAction } from '../../../components/use-action.ts';
import { useData, usePolling } from '../../../core/data.ts';
import { call } from '../../../core/request.ts';
import { momentText } from '../../../core/time.ts';
import { ServerWarnings } from '../../definitions/warnings/warnings.tsx';
import { useShowMore } from '../show-more.tsx';
import './people.css';

const DAY_MS = 86_400_000;

const SCOPES = [
  ['push', 'push: send alerts, readings and pings'],
  ['read', 'read: read alerts and /metrics'],
  ['silence', 'silence: answer and silence'],
  ['define', 'define: edit checks and schedules'],
  ['what-if', 'what-if: read, and try changes on past data'],
  ['admin', 'admin: do everything but make credentials'],
] as const;

const LIFETIMES_IN_DAYS = [
  ['', 'Never'],
  ['1', 'In a day'],
  ['30', 'In 30 days'],
  ['365', 'In a year'],
] as const;

export function Tokens() {
  const { problem, refresh, value } = useData('/tokens', ['config']);
  // A new token causes no event.
  usePolling(refresh);
  const [isMaking, setMaking] = useState(false);
  const [chosen, setChosen] = useState<string | null>(null);
  const [shown, more] = useShowMore(value ?? [], 10, 'token');
  const revoke = (name: string): void => {
    call('DELETE /tokens/{name}', { name }).then(() => {
      showMessage(`The token ${name} is revoked.`);
      refresh();
    }, showError);
  };
  return (
    <section class="card parts tokens">
      <div class="bar">
        <h2>Tokens</h2>
        <span class="end">
          <Button icon="plus" onClick={() => setMaking(true)}>
            New token
          </Button>
        </span>
      </div>
      <Problem message={problem} />
      {value?.length === 0 && (
        <p class="soft">Prometheus and scripts use a token in place of a password.</p>
      )}
      <ul>
        {shown.map(
          ({ createdAt, createdBy, expiresAt, isExpired, lastUsedAt, name, scopes, teams }) => (
            <li key={name}>
              <p>
                <strong>
                  <bdi>{name}</bdi>
                </strong>{' '}
                {scopes.join(', ')}
                {teams.length > 0 && <bdi> (teams: {teams.join(', ')})</bdi>}
                <br />
                <span class="soft small">
                  made <Time at={createdAt} />
                  {createdBy?.kind === 'user' && <bdi> by {createdBy.name}</bdi>}
                  {expiresAt !== null &&
                    `, ${isExpired ? 'expired' : 'expires'} ${momentText(expiresAt)}`}
                  {lastUsedAt !== undefined && (
                    <>
                      ,{' '}
                      <strong>
                        last used <Time at={lastUsedAt} />
                      </strong>
                    </>
                  )}
                </span>
              </p>
              <Button name={`Revoke ${name}`} onClick={() => setChosen(name)}>
                Revoke
              </Button>
            </li>
          ),
        )}
      </ul>
      {more}
      {isMaking && <TokenDialog onMade={refresh} onClose={() => setMaking(false)} />}
      {chosen !== null && (
        <Confirm
          title={`Revoke the token ${chosen}?`}
          does="Revoke token"
          onConfirm={() => revoke(chosen)}
          onClose={() => setChosen(null)}
        >
          <p>
            Tocsin refuses this token at once. The alerts of a sender that still uses it page
            nobody.
          </p>
        </Confirm>
      )}
    </section>
  );
}

function TokenDialog({ onClose, onMade }: Readonly<Record<'onClose' | 'onMade', () => void>>) {
  const [name, setName] = useState('');
  const [scopes, setScopes] = useState<TokenRow['scopes']>(['push']);
  const [teams, setTeams] = useState<readonly string[]>([]);
  const [days, setDays] = useState('');
  const [made, setMade] = useState<CreatedToken | null>(null);
  const allTeams = useData('/definitions/teams').value ?? [];
  const { isBusy, problem, run } = useAction();
  const asksForTeams = scopes.includes('define') && allTeams.length > 0;
  const make = async (): Promise<void> => {
    if (scopes.length === 0) throw new InputError('Choose at least one scope.');
    const expiresAt =
      days === '' ? null : new Date(Date.now() + Number(days) * DAY_MS).toISOString();
    setMade(
      await call('POST /tokens', {
        body: {
          name: name.trim(),
          scopes,
          expiresAt,
          ...(asksForTeams && { teams }),
        },
      }),
    );
    onMade();
  };
  return (
    <Dialog title="New token" onClose={onClose}>
      {made === null ? (
        <form class="token-form" onSubmit={submitWith(() => run(make))}>
          <TextField label="Name" placeholder="e.g. prometheus" value={name} onInput={setName} />
          <Checkboxes label="Scopes" options={SCOPES} values={scopes} onInput={setScopes} />
          {asksForTeams && (
            <Checkboxes
              label="Teams whose definitions it may edit"
              options={allTeams.map((team) => [team.name, team.name])}
              values={teams}
              onInput={setTeams}
            />
          )}
          <SelectField label="Expires" value={days} options={LIFETIMES_IN_DAYS} onInput={setDays} />
          <Problem message={problem} />
          <div class="actions">
            <Button kind="primary" type="submit" disabled={isBusy}>
              Make the token
            </Button>
          </div>
        </form>
      ) : (
        <div class="travel">
          <p role="status">
            This is the token <bdi>{made.name}</bdi>.{' '}
            <strong>Copy it now: it is not shown again.</strong>
          </p>
          <Command name="the token" text={made.token} />
          <ServerWarnings warnings={made.warnings} />
          <div class="actions">
            <Button onClick={onClose}>Done</Button>
          </div>
        </div>
      )}
    </Dialog>
  );
}

interface CheckboxesProps<Value> {
  readonly label: string;
  readonly options: readonly (readonly [value: Value, title: string])[];
  readonly values: readonly Value[];
  readonly onInput: (values: readonly Value[]) => void;
}

function Checkboxes<Value extends string>({
  label,
  onInput,
  options,
  values,
}: CheckboxesProps<Value>) {
  const toggle = (value: Value): void =>
    onInput(values.includes(value) ? values.filter((each) => each !== value) : [...values, value]);
  return (
    <div class="field" role="group" aria-label={label}>
      <span>{label}</span>
      {options.map(([value, title]) => (
        <label key={value} class="check">
          <input type="checkbox" checked={values.includes(value)} onChange={() => toggle(value)} />
          {title}
        </label>
      ))}
    </div>
  );
}
