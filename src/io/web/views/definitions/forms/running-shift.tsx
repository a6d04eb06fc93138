/**
 * Protects the running shift while a schedule or time interval is edited. The form says before saving who would lose the
 * shift, and by default it applies a new list of people from the next change of shifts.
 */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { FormKind, MovedShift, OnCallPreview } from '#service/api/forms.ts';
import type { BackupOffer } from '#service/api/schedules.ts';
import { Icon } from '../../../components/icon.tsx';
import { Time } from '../../../components/time/time.tsx';
import type { BodyAt } from '../../../core/api.ts';
import { namesText } from '../../../core/names.ts';
import { call } from '../../../core/request.ts';
import { linkTo } from '../../../core/router.ts';
import { BackupButton, saveBackupKey } from '../backup-button.tsx';
import type { Editing } from '../editor/editing.ts';
import { useAnswer } from '../editor/use-answer.ts';
import { ServerWarnings } from '../warnings/warnings.tsx';
import type { Definition } from '../words.ts';
import { keptItems } from './rotation-order.ts';
import { withoutBlanks } from './shifts-preview.tsx';
import { listOf } from './values.ts';

const PAUSE_MS = 250;
/** The most moved shifts that the form names. More would cover the page. */
const NAMED_MAX = 3;

function askPreview(
  body: BodyAt<'POST /on-call-preview'>,
  signal?: AbortSignal,
): Promise<OnCallPreview> {
  return call('POST /on-call-preview', { body, ...(signal && { signal }) });
}

/**
 * Asks the server which rotations of a stored schedule have ended. `trimmed` is the schedule without these rotations, or
 * null if there is nothing to drop. A person cannot be deleted while an ended rotation still names them.
 */
export function useWithoutEndedRotations(kind: FormKind, item: DefinitionItem | null) {
  const { definition = {}, name = '', owner } = item ?? {};
  const rotations = listOf(definition['rotations']);
  const key = kind === 'schedules' && owner === 'api' && rotations.length > 1 ? name : null;
  const { isBusy, value } = useAnswer(key, 0, () =>
    askPreview({ kind: 'schedules', name, definition }),
  );
  const kept = keptItems(rotations, (i) => !value?.endedRotations.includes(i));
  // A schedule needs at least one rotation.
  const canDrop = kept.length > 0 && kept.length < rotations.length;
  return { isBusy, trimmed: canDrop ? { ...definition, rotations: kept } : null };
}

export type RunningShift = ReturnType<typeof useRunningShift>;

export function useRunningShift(editing: Editing) {
  const { base, edits: definition, isChanged, kind, name, refusals } = editing;
  const [isDeferring, setDeferring] = useState(true);
  const [addedKeys, setAddedKeys] = useState(0);
  const canMove = base !== null && (kind === 'schedules' || kind === 'time_intervals');
  const draft = kind === 'schedules' ? withoutBlanks(definition) : definition;
  // A refused save asks again, because a shift may have ended since the last answer.
  const key = canMove && isChanged && draft ? JSON.stringify([draft, refusals, addedKeys]) : null;
  const { isBusy, value } = useAnswer(key, PAUSE_MS, (signal) =>
    askPreview(
      { kind: kind === 'schedules' ? kind : 'time_intervals', name, definition: draft ?? {} },
      signal,
    ),
  );
  const deferred = isDeferring ? value?.deferred : null;
  const moved = (deferred ?? value)?.movedShifts ?? [];
  return {
    isDeferring,
    setDeferring,
    moved,
    name,
    /** The people whom saving would make their own backup. */
    ownBackups: (deferred ?? value)?.ownBackups ?? [],
    /** Adds the key `backs_up`: to the draft if the offer is about the edited schedule, and otherwise at once. */
    addBackupKey: (offer: BackupOffer): Promise<void> | void =>
      offer.schedule === name
        ? editing.change((before) => ({ ...before, backs_up: offer.backsUp }))
        : saveBackupKey(offer),
    onKeyAdded: (): void => setAddedKeys(addedKeys + 1),
    absenceWarnings: (deferred ?? value)?.absenceParts ?? [],
    /** When the new list of people would apply, or undefined if no list needs to wait. */
    deferredFrom: value?.deferred?.from,
    /** The definition that saving would store. Until the server's first answer, it is the stored definition. */
    outcome:
      deferred?.definition ?? (isBusy && value === null ? base?.definition : null) ?? definition,
    /** Returns the definition to store. */
    prepare: async (edited: Definition): Promise<Definition> => {
      if (!canMove) return edited;
      const preview = await askPreview({ kind, name, definition: edited });
      return (isDeferring && preview.deferred?.definition) || edited;
    },
  };
}

function movedText({ from, schedule, to }: MovedShift): string {
  return `Saving moves the running shift of ${schedule} from ${namesText(from)} to ${namesText(to)}.`;
}

/** Lets the user apply a new list of people at once. */
export function DeferralChoice({ shift }: { readonly shift: RunningShift }) {
  const { deferredFrom, isDeferring, setDeferring } = shift;
  if (deferredFrom === undefined) return null;
  return (
    <label class="notice tone-info deferral">
      <input
        type="checkbox"
        checked={isDeferring}
        onChange={({ currentTarget }) => setDeferring(currentTarget.checked)}
      />
      <span>
        Apply the new list of people from the next change of shifts,{' '}
        <Time at={deferredFrom} as="minute" />.
      </span>
    </label>
  );
}

/** Says what saving does to the running shift, to absent people and to the backup. */
export function RunningShiftNotice({ shift }: { readonly shift: RunningShift }) {
  const { deferredFrom, isDeferring, moved } = shift;
  return (
    <>
      {moved.length > 0 && (
        <p class="notice tone-warn" role="status">
          <Icon name="warning" />
          <span>
            {moved.slice(0, NAMED_MAX).map(movedText).join(' ')}{' '}
            {moved.length > NAMED_MAX && `In all, the shifts of ${moved.length} schedules move. `}
            {deferredFrom !== undefined && !isDeferring
              ? 'To avoid that, tick the box above Save.'
              : 'To avoid that, first add an override, or make this change when the shift has ended.'}
          </span>
        </p>
      )}
      <ServerWarnings warnings={shift.absenceWarnings} />
      <OwnBackupNotice shift={shift} />
    </>
  );
}

/** Warns that two steps of a policy would page the same person, and offers the key `backs_up`, or to edit both rotations together. */
function OwnBackupNotice({ shift }: { readonly shift: RunningShift }) {
  const { addBackupKey, name, onKeyAdded, ownBackups } = shift;
  const [first] = ownBackups;
  if (first === undefined) return null;
  const { from, offer, other, policy } = first;
  const people = [...new Set(ownBackups.map(({ person }) => person))];
  return (
    <p class="notice tone-warn" role="status">
      <Icon name="warning" />
      <span>
        <bdi>
          Saving makes {namesText(people)} their own backup: two steps of the policy {policy} would
          page the same person, first on <Time at={from} as="minute" />.
        </bdi>{' '}
        {offer && <BackupButton offer={offer} add={addBackupKey} onAdded={onKeyAdded} />}{' '}
        {other !== null && (
          <a href={linkTo(['setup', 'team'], { schedule: name })}>
            Edit <bdi>{name}</bdi> and <bdi>{other}</bdi> together
          </a>
        )}
      </span>
    </p>
  );
}
