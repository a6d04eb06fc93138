/** The third step: the colleagues, the order of their shifts, and who is paged if the person on call does not answer. */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { SelectField, TextField } from '../../components/fields.tsx';
import { Mark } from '../../components/mark.tsx';
import { showMessage } from '../../components/messages.tsx';
import { Problem } from '../../components/notices.tsx';
import { Note, Sign } from '../../components/signs.tsx';
import { submitWith } from '../../components/submit.ts';
import { useAction } from '../../components/use-action.ts';
import { namesText } from '../../core/names.ts';
import { go, linkTo } from '../../core/router.ts';
import { AddedPersonDialog } from '../definitions/accounts/account-panel.tsx';
import { isPortOpen } from '../definitions/accounts/logins.ts';
import { lengthText } from '../definitions/sentences.ts';
import { ServerWarnings } from '../definitions/warnings/warnings.tsx';
import {
  hasChannels,
  hasOnlyOtherPolicies,
  onCallText,
  untestedText,
  type Cluster,
} from './cluster.ts';
import { ColleagueDialog } from './colleague-dialog.tsx';
import { ComingShifts } from './coming-shifts.tsx';
import { named } from './names.ts';
import { useComingShifts, useTurnWarnings } from './on-call-now.ts';
import { stepsOf } from './own.ts';
import { formLink, isSingleStep, Onward, stepLink } from './parts.tsx';
import { RequireLogin } from './restart.tsx';
import { handOverOf, lastHandOver, wallTime, type HandOver } from './rotation.ts';
import { Outcome, peopleOf } from './team-outcome.tsx';
import {
  membersText,
  newTeam,
  saveTeam,
  savingText,
  scheduleNames,
  storedTeam,
  type StoredTeam,
  type Team,
} from './team.ts';

const SHIFTS = [
  ['1d', 'A day'],
  ['1w', 'A week'],
  ['2w', 'Two weeks'],
] as const;

const WEEKDAYS = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'].map(
  (title, i) => [`${(i + 1) % 7}`, title] as const,
);

const WAITS = ['5m', '10m', '15m', '30m'];

export function TeamStep({ cluster }: { readonly cluster: Cluster }) {
  // While the form saves, the schedules and the policy do not fit together. The step then keeps what it had before.
  const [beforeSaving, setBeforeSaving] = useState<Cluster | null>(null);
  const shown = beforeSaving ?? cluster;
  const stored = storedTeam(shown, Date.now());
  // Unless the address asks for a team or a schedule, the step changes only a policy that the setup has made.
  const isAsked = (shown.target.team ?? shown.target.schedule) !== undefined;
  if (shown.policy !== undefined && (stored === null || !(isAsked || shown.isSetupPolicy)))
    return <OtherPolicy cluster={cluster} policy={shown.policy} />;
  return (
    <>
      {hasOnlyOtherPolicies(shown) && (
        <Note tone="info">
          This step makes a new rotation. To change a rotation that you already have, open{' '}
          <a href={linkTo(['on-call'], { show: 'schedules' })}>Schedules</a>.
        </Note>
      )}
      <TeamForm
        cluster={cluster}
        stored={stored}
        names={scheduleNames(shown)}
        onSaving={() => setBeforeSaving(shown)}
      />
    </>
  );
}

/** Shows a policy that the setup did not make, or that the fields of this step cannot express. */
function OtherPolicy({
  cluster,
  policy,
}: {
  readonly cluster: Cluster;
  readonly policy: DefinitionItem;
}) {
  const withPeople = (name: string): string => {
    const now = onCallText(cluster, name);
    return now === undefined ? name : `${name} (now ${now})`;
  };
  const whom = stepsOf(policy).map(({ notify = [] }) => notify.map(withPeople).join(' and '));
  return (
    <>
      <Sign state="done">
        The policy <bdi>{policy.name}</bdi> notifies <bdi>{whom.join(', then ')}</bdi>.
      </Sign>
      <p class="soft">
        {policy.owner === 'file' ? (
          'The configuration file owns this policy, so change it there.'
        ) : (
          <>
            {cluster.isSetupPolicy || storedTeam(cluster, Date.now()) === null
              ? 'The policy or its schedules have settings that this step cannot show'
              : 'The setup did not make this policy and leaves it alone'}
            , so{' '}
            <a href={formLink('escalations', 'team', { name: policy.name })}>
              change the policy in its own form
            </a>
            .
          </>
        )}{' '}
        <a href={linkTo(['on-call'])}>On call</a> has the people and the schedules.
      </p>
      <Continue cluster={cluster} />
    </>
  );
}

/** Returns where the step leads: to the next step, or to the calendar if the user has come from a schedule. */
function nextLink({ target: { schedule } }: Cluster): string {
  return schedule === undefined ? stepLink('alerts') : linkTo(['on-call', schedule]);
}

function Continue({ cluster }: { readonly cluster: Cluster }) {
  if (cluster.target.schedule === undefined) return <Onward isDone to="alerts" />;
  return (
    <div class="onward">
      <ButtonLink kind="primary" href={nextLink(cluster)}>
        Show the calendar
      </ButtonLink>
    </div>
  );
}

interface TeamFormProps {
  readonly cluster: Cluster;
  readonly stored: StoredTeam | null;
  /** The names of the primary and the secondary schedule. */
  readonly names: readonly string[];
  readonly onSaving: () => void;
}

function TeamForm({ cluster, names, onSaving, stored }: TeamFormProps) {
  const [proposed] = useState(() => newTeam(cluster, Date.now()));
  const first = stored ?? proposed;
  // A field that the user has not touched follows the cluster.
  const [listed = first.turns.people, setPeople] = useState<readonly string[]>();
  const [shift = first.turns.shift, setShift] = useState<string>();
  const [handOver = handOverOf(first.turns.start), setHandOver] = useState<HandOver>();
  const [wait = first.wait, setWait] = useState<string>();
  const people = listed.filter((name) => hasChannels(named(cluster.people, name)));
  const [dialog, setDialog] = useState<{ readonly codeOf: string | null } | null>(null);
  const { isBusy, problem, run } = useAction();
  const { location } = first.turns;
  const isSameRhythm =
    shift === first.turns.shift &&
    JSON.stringify(handOver) === JSON.stringify(handOverOf(first.turns.start));
  const start =
    isSameRhythm || handOver.time === ''
      ? first.turns.start
      : lastHandOver(handOver, shift, wallTime(Date.now(), location));
  const team: Team = { turns: { people, shift, start, location }, wait };
  const isSaved = JSON.stringify(team) === JSON.stringify(stored);
  const coming = useComingShifts(team.turns, names, cluster);
  const turnWarnings = useTurnWarnings(team.turns, names);
  const canSave = !isBusy && !turnWarnings.isBusy && people.length > 0;
  const running = coming && coming.map(([now]) => now);
  const save = async (): Promise<void> => {
    onSaving();
    await saveTeam(team, names, cluster).finally(cluster.refresh);
    showMessage(`The rotation is saved.${running ? ` On call now: ${peopleOf(running[0])}.` : ''}`);
    go(nextLink(cluster));
  };
  const append = (name: string): void =>
    setPeople([...listed.filter((each) => each !== name), name]);
  const others = cluster.people.filter(
    (each) => !people.includes(each.name) && (cluster.isAdmin || hasChannels(each)),
  );
  // The names of the definitions matter only if the user could mistake them for the definitions of others.
  const effects = [
    (stored !== null || hasOnlyOtherPolicies(cluster)) && savingText(team, names, cluster),
    membersText(team, stored, cluster),
  ].filter(Boolean);
  const untested = untestedText(cluster, people);
  return (
    <>
      {stored?.isOutOfStep && (
        <Note tone="warn">
          The backup is not the next person in turn at present. Saving gives the schedule{' '}
          <bdi>{names[1]}</bdi> the turns that the calendar below shows.
        </Note>
      )}
      {stored?.lacksBackupKey && (
        <Note tone="info">
          Once you save, the next person becomes the backup whenever the usual backup is on call
          already.
        </Note>
      )}
      {stored?.hasRepeatedTurns && (
        <Note tone="warn">
          Somebody has several turns at present, as after a colleague has left. Saving gives each
          person one turn, as the calendar below shows.
        </Note>
      )}
      <TurnList
        team={team}
        onCall={running?.[0]?.people ?? []}
        isSaved={isSaved}
        onChange={setPeople}
        onCode={cluster.isAdmin ? (codeOf) => setDialog({ codeOf }) : null}
      />
      {untested !== null && cluster.isAdmin && (
        <Note tone="warn">
          <bdi>{untested}</bdi> Press Phone to test.
        </Note>
      )}
      <div class="bar">
        <Button icon="plus" needs="admin" onClick={() => setDialog({ codeOf: null })}>
          Add a colleague
        </Button>
        <OtherPeople
          names={others.map(({ name }) => name)}
          onAdd={(name) =>
            hasChannels(named(others, name)) ? append(name) : setDialog({ codeOf: name })
          }
        />
      </div>
      {isPortOpen() && cluster.run === 'first' && (
        <RequireLogin progress={cluster.progress} title="Let colleagues sign in" />
      )}
      <AddedPersonDialog />
      {!cluster.isAdmin && <p class="soft">Only an admin can add a new colleague to Tocsin.</p>}
      <form class="flow" onSubmit={submitWith(() => run(save))}>
        <div class="abreast narrow">
          {people.length > 1 && (
            <>
              <SelectField
                label="A shift lasts"
                value={shift}
                options={SHIFTS}
                onInput={setShift}
              />
              {shift !== '1d' && (
                <SelectField
                  label="Hand-over on"
                  value={`${handOver.weekday}`}
                  options={WEEKDAYS}
                  onInput={(day) => setHandOver({ ...handOver, weekday: Number(day) })}
                />
              )}
              <TextField
                type="time"
                label="Hand-over at"
                help={location}
                value={handOver.time}
                onInput={(time) => setHandOver({ ...handOver, time })}
              />
            </>
          )}
          {people.length > 0 && (
            <SelectField
              label="Wait for an answer"
              value={wait}
              options={[...new Set([...WAITS, first.wait])].map((each) => [each, lengthText(each)])}
              onInput={setWait}
            />
          )}
        </div>
        {running !== null && (
          <Outcome
            laterSteps={stepsOf(cluster.policy).slice(2)}
            team={team}
            stored={stored}
            running={running}
          />
        )}
        {people.length > 1 && <ComingShifts shifts={coming} secondary={names[1] ?? ''} />}
        <ServerWarnings warnings={turnWarnings.value ?? []} />
        {!isSaved && effects.length > 0 && (
          <p class="soft">
            <bdi>{effects.join(' ')}</bdi>
          </p>
        )}
        <Problem message={problem} />
        {isSaved ? (
          <Continue cluster={cluster} />
        ) : (
          <div class="onward">
            <Button kind="primary" type="submit" disabled={!canSave}>
              Save the rotation
            </Button>
            <ButtonLink kind="quiet" href={nextLink(cluster)}>
              {cluster.target.schedule || isSingleStep() ? 'Cancel' : 'Skip'}
            </ButtonLink>
          </div>
        )}
      </form>
      {dialog !== null && (
        <ColleagueDialog
          cluster={cluster}
          name={dialog.codeOf}
          onAdded={(name) => {
            append(name);
            setDialog({ codeOf: name });
          }}
          onRenamed={(name) => {
            setPeople(listed.map((each) => (each === dialog.codeOf ? name : each)));
            setDialog({ codeOf: name });
          }}
          onClose={() => setDialog(null)}
        />
      )}
    </>
  );
}

/** The most people who get a button each. More people are offered in a list. */
const BUTTONS_MAX = 5;

interface OtherPeopleProps {
  readonly names: readonly string[];
  readonly onAdd: (name: string) => void;
}

/** Offers the people who exist, but are not in the rotation. */
function OtherPeople({ names, onAdd }: OtherPeopleProps) {
  if (names.length <= BUTTONS_MAX)
    return (
      <>
        {names.map((name) => (
          <Button key={name} kind="quiet" icon="plus" onClick={() => onAdd(name)}>
            Add {name}
          </Button>
        ))}
      </>
    );
  return (
    <select
      class="input others"
      aria-label="Add an existing person"
      value=""
      onChange={({ currentTarget }) => onAdd(currentTarget.value)}
    >
      <option value="">Add an existing person…</option>
      {names.toSorted().map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

interface TurnListProps {
  readonly team: Team;
  /** Who is on call now with these turns, by the server's answer. */
  readonly onCall: readonly string[];
  readonly isSaved: boolean;
  readonly onChange: (people: readonly string[]) => void;
  /** Null if the user may not see the phones of others. */
  readonly onCode: ((name: string) => void) | null;
}

function TurnList({ isSaved, onCall, onChange, onCode, team: { turns } }: TurnListProps) {
  const { people } = turns;
  if (people.length === 0) return null;
  return (
    <ol class="turns" aria-label="Turns">
      {people.map((name, i) => {
        const without = people.toSpliced(i, 1);
        return (
          <li key={name}>
            <span class="who">
              <strong>
                <bdi>{name}</bdi>
              </strong>
              {onCall.includes(name) && (
                <Mark tone="good" icon="person">
                  {isSaved ? 'on call now' : 'on call once saved'}
                </Mark>
              )}
              {i === 0 && onCall.length > 0 && !onCall.includes(name) && (
                <span class="soft">
                  this shift, but <bdi>{namesText(onCall)}</bdi>{' '}
                  {onCall.length > 1 ? 'cover' : 'covers'} now
                </span>
              )}
            </span>
            {onCode !== null && (
              <Button kind="quiet" name={`Phone of ${name}`} onClick={() => onCode(name)}>
                Phone
              </Button>
            )}
            <Button
              kind="quiet"
              icon="up"
              name={`Move ${name} up`}
              disabled={i === 0}
              onClick={() => onChange(without.toSpliced(i - 1, 0, name))}
            />
            <Button
              kind="quiet"
              icon="cross"
              name={`Take ${name} out of the rotation`}
              onClick={() => onChange(without)}
            />
          </li>
        );
      })}
    </ol>
  );
}
