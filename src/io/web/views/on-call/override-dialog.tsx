/** The dialog that creates an override of a schedule. */

import { useState } from 'preact/hooks';
import type { AddedOverride, ListedShift, ScheduleDetails } from '#service/api/schedules.ts';
import { knownAuthor, withAuthor } from '../../components/account/author.tsx';
import { Button } from '../../components/button.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Help } from '../../components/help.tsx';
import { Problem } from '../../components/notices.tsx';
import { Note } from '../../components/signs.tsx';
import { TimeField } from '../../components/time/time-field.tsx';
import { Time } from '../../components/time/time.tsx';
import { useAction } from '../../components/use-action.ts';
import { useData } from '../../core/data.ts';
import { namesText } from '../../core/names.ts';
import { plainText } from '../../core/plain-text.ts';
import { zoneName } from '../../core/time.ts';
import { shiftsOf } from './data.ts';
import { onCallText, OverrideItem, postOverride } from './overrides.tsx';
import { AwayDialog } from './people/dialogs.ts';
import { Warnings } from './people/preview.tsx';

type Span = readonly [startsAt: number, endsAt: number];

export interface Draft {
  readonly span: Span;
  /** The shift that the user clicked, and the part of it that lies on the clicked day. */
  readonly shift?: ListedShift;
  readonly part?: Span;
}

/** The maximum number of people offered as buttons. A search field finds the others. */
const PEOPLE_MAX = 12;
/** The longest time for which the dialog loads the shifts. The server lists no longer range. */
const LOADED_MS_MAX = 400 * 86_400_000;

const COUNTS = ['One person', 'Several people', 'Nobody'] as const;

/** An override that waits for the user's confirmation, because of the warnings in its preview. */
interface Held {
  /** The times and the replaced person for which the preview holds. */
  readonly choice: string;
  readonly takers: readonly string[];
  readonly preview: AddedOverride;
}

interface DialogProps extends Draft {
  readonly schedule: ScheduleDetails;
  readonly people: readonly string[];
  readonly onClose: () => void;
}

/**
 * If several people are on call in the chosen time, the dialog asks whom to replace. It proposes only one of the people
 * of the clicked shift, or of a shared shift: the user, or else the first.
 */
export function OverrideDialog({ schedule, people, shift, part, onClose, ...first }: DialogProps) {
  const [span, setSpan] = useState(first.span);
  const [comment, setComment] = useState('');
  /** The person whom the user has chosen to replace, or null for everybody. Undefined until the user chooses. */
  const [wanted, setWanted] = useState<string | null>();
  const [isAway, setAway] = useState(false);
  const { fail, isBusy, problem, run } = useAction();
  const [held, setHeld] = useState<Held | null>(null);
  const [start, end] = span;
  const loaded = useShiftsIn(schedule, span);
  const shifts = loaded.value ?? (shift ? [shift] : []);
  const onCall = [...new Set(shifts.flatMap((each) => each.people))];
  const isShared = shifts.some((each) => each.people.length > 1);
  const hasSeveral = onCall.length > 1;
  const candidates = shift?.people ?? (isShared ? onCall : []);
  const proposed = hasSeveral
    ? (candidates.find((name) => name === knownAuthor()) ?? candidates[0])
    : null;
  // The user's choice stays when the times change, so that a click never replaces somebody else by surprise.
  const replaced = wanted === undefined ? (proposed ?? null) : wanted;
  const affected = shifts.filter((each) => replaced === null || each.people.includes(replaced));
  const staying = onCall.filter((name) => name !== replaced);
  const current = schedule.overrides.find(({ id }) => id === shift?.override);
  const times = { startsAt: new Date(start).toISOString(), endsAt: new Date(end).toISOString() };
  const choice = JSON.stringify([span, replaced]);
  const give = (takers: readonly string[], isConfirmed = false): void => {
    if (end <= start) return fail('The end must be after the start.');
    if (replaced !== null && affected.length === 0)
      return fail(`${replaced} is not on call in this time.`);
    const outcome =
      replaced === null
        ? onCallText(takers)
        : takers.length === 0
          ? `${replaced} is off call`
          : `${onCallText(takers)} in place of ${replaced}`;
    return withAuthor((author) => {
      const only = replaced === null ? {} : { replaces: replaced };
      const posted = { people: takers, ...times, ...only, author, comment };
      const hold = (preview: AddedOverride): void => setHeld({ choice, preview, takers });
      run(async () => {
        const seen = held?.preview.warningParts;
        if (await postOverride(schedule, posted, outcome, isConfirmed ? undefined : hold, seen))
          onClose();
      });
    });
  };
  /** Whether giving the time to this person alone would put nobody new on call. */
  const isOnCallAnyway = (name: string): boolean =>
    affected.length > 0 &&
    affected.every((each) => each.people.includes(name) && (replaced !== null || !isShared));
  const own = people.filter((name) => name === knownAuthor());
  const traveller = replaced ?? (hasSeveral ? undefined : onCall[0]);
  if (isAway && traveller !== undefined)
    return <AwayDialog person={traveller} span={span} onClose={onClose} />;
  return (
    <Dialog title={`Override in ${schedule.name}`} onClose={onClose}>
      <div class="travel">
        <p>
          <strong>
            <Time at={start} as="minute" /> to <Time at={end} as="minute" />
          </strong>
          {replaced === null && shifts.length > 0 && (
            <bdi class="soft">, instead of {namesText(onCall)}</bdi>
          )}
        </p>
        {part && part.join() !== first.span.join() && (
          <div class="choice" role="group" aria-label="Time">
            {option('Whole shift', first.span.join() === span.join(), () => setSpan(first.span))}
            {option('This day only', part.join() === span.join(), () => setSpan(part))}
          </div>
        )}
        <details open={shift === undefined}>
          <summary>Other times, or a comment</summary>
          <div class="times">
            <label class="field">
              <span>Start ({zoneName()})</span>
              <TimeField at={start} onChange={(at) => setSpan([at, end])} />
            </label>
            <label class="field">
              <span>End</span>
              <TimeField at={end} onChange={(at) => setSpan([start, at])} />
            </label>
            <label class="field">
              <span>Comment</span>
              <input
                class="input"
                value={comment}
                onInput={(event) => setComment(event.currentTarget.value)}
              />
            </label>
          </div>
        </details>
        {(hasSeveral || replaced !== null) && (
          <>
            <h3>Who is replaced?</h3>
            <div class="choice wraps" role="group" aria-label="Who is replaced?">
              {[...new Set([...onCall, replaced ?? []].flat())].map((name) =>
                option(`Only ${name}`, name === replaced, () => setWanted(name)),
              )}
              {option('Everybody', replaced === null, () => setWanted(null))}
            </div>
            <p class="soft" role="status">
              {replaced === null
                ? 'Only the people whom you choose below will be on call.'
                : staying.length > 0 &&
                  `${namesText(staying)} ${staying.length > 1 ? 'stay' : 'stays'} on call.`}
            </p>
          </>
        )}
        <h3>
          {replaced === null ? 'Who takes it?' : <bdi>Who takes the place of {replaced}?</bdi>}
        </h3>
        <Takers
          offered={[...new Set([...own, ...schedule.people, ...people])]}
          isOnCallAnyway={isOnCallAnyway}
          gap={replaced === null ? times : affected.find((each) => each.people.length === 1)}
          isDisabled={isBusy || (end > start && !loaded.isCurrent)}
          onGive={give}
        />
        {held?.choice === choice && (
          <div class="travel" role="alert" ref={reveal}>
            <Warnings {...held.preview} onKeyAdded={() => give(held.takers)} />
            <Button kind="danger" disabled={isBusy} onClick={() => give(held.takers, true)}>
              Put <bdi>{namesText(held.takers)}</bdi> on call anyway
            </Button>
          </div>
        )}
        <Problem message={problem ?? loaded.problem} />
        {current && (
          <ul class="overrides">
            <OverrideItem schedule={schedule} override={current} onCancel={onClose} />
          </ul>
        )}
        <div class="actions">
          <Help page="schedules" section="overrides" />
          {traveller !== undefined && (
            <Button onClick={() => setAway(true)}>Away in all schedules</Button>
          )}
        </div>
      </div>
    </Dialog>
  );
}

/** Loads the shifts of the chosen time. Until `isCurrent`, `value` may have the shifts of an earlier choice. */
function useShiftsIn(schedule: ScheduleDetails, [start, end]: Span) {
  const range = {
    from: new Date(start).toISOString(),
    to: new Date(Math.min(end, start + LOADED_MS_MAX)).toISOString(),
  };
  const { isOld, problem, value } = useData(end > start ? shiftsOf(schedule, range) : null, [
    'config',
    'overrides',
  ]);
  return { problem, value, isCurrent: value !== null && !isOld };
}

/** On a phone, a warning below the names may be outside the screen. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

function option(title: string, isChosen: boolean, choose: () => void) {
  return (
    <button key={title} type="button" aria-pressed={isChosen} onClick={choose}>
      <bdi>{title}</bdi>
    </button>
  );
}

interface TakersProps {
  /** All people, the most likely first. */
  readonly offered: readonly string[];
  readonly isOnCallAnyway: (name: string) => boolean;
  /** The first period that would have nobody on call if nobody took over. Undefined if a colleague always stays. */
  readonly gap: Pick<ListedShift, 'endsAt' | 'startsAt'> | undefined;
  readonly isDisabled: boolean;
  readonly onGive: (takers: readonly string[]) => void;
}

/** Chooses who takes over. A click on one person creates the override at once, unless the server warns. Several people or nobody need a second click. */
function Takers({ gap, isDisabled, isOnCallAnyway, offered, onGive }: TakersProps) {
  const [count, setCount] = useState<(typeof COUNTS)[number]>('One person');
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const [text, setText] = useState('');
  const isSeveral = count === 'Several people';
  const found = offered.filter(
    (name) =>
      (isSeveral || !isOnCallAnyway(name)) && plainText(name).includes(plainText(text.trim())),
  );
  // A chosen person stays in view while the user searches for the next person.
  const shown = [...new Set([...found.slice(0, PEOPLE_MAX), ...(isSeveral ? chosen : [])])];
  const toggle = (name: string): void =>
    setChosen(chosen.includes(name) ? chosen.filter((each) => each !== name) : [...chosen, name]);
  return (
    <>
      <div class="choice wraps" role="group" aria-label="How many people take it">
        {COUNTS.map((each) => option(each, each === count, () => setCount(each)))}
      </div>
      {count !== 'Nobody' && offered.length > PEOPLE_MAX && (
        <input
          class="input"
          aria-label="Find a person"
          placeholder={`Find one of ${offered.length} people`}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      )}
      {count !== 'Nobody' && (
        <div class="bar">
          {shown.map((name) => (
            <Button
              key={name}
              icon={isSeveral && chosen.includes(name) ? 'check' : 'person'}
              {...(isSeveral ? { pressed: chosen.includes(name) } : { disabled: isDisabled })}
              onClick={() => (isSeveral ? toggle(name) : onGive([name]))}
            >
              <bdi>{name}</bdi>
            </Button>
          ))}
          {found.length === 0 && <p class="soft">The configuration has no such other person.</p>}
        </div>
      )}
      {count === 'Nobody' && gap !== undefined && (
        <Note tone="warn">
          Nobody will be on call from <Time at={gap.startsAt} as="minute" /> until{' '}
          <Time at={gap.endsAt} as="minute" />. While nobody is on call, this schedule pages nobody.
        </Note>
      )}
      {count !== 'One person' && (
        <div class="bar">
          <Button
            kind={isSeveral || gap === undefined ? 'primary' : 'danger'}
            disabled={isDisabled || (isSeveral && chosen.length === 0)}
            onClick={() => onGive(isSeveral ? chosen : [])}
          >
            {isSeveral || gap === undefined ? 'Create the override' : 'Leave nobody on call'}
          </Button>
        </div>
      )}
    </>
  );
}
