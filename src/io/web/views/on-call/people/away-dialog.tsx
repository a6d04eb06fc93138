/** The dialog that gives a person's shifts in every schedule to a cover, for the time of an absence. */

import { useState } from 'preact/hooks';
import { knownAuthor, withAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Help } from '../../../components/help.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Note } from '../../../components/signs.tsx';
import { TimeField } from '../../../components/time/time-field.tsx';
import { Time } from '../../../components/time/time.tsx';
import { useAction } from '../../../components/use-action.ts';
import { messageOf } from '../../../core/data.ts';
import { dayOf, daysAfter, startOf } from '../../../core/days.ts';
import { call } from '../../../core/request.ts';
import { momentText, now, zoneName } from '../../../core/time.ts';
import { useAnswer } from '../../definitions/editor/use-answer.ts';
import { useOnCall } from '../data.ts';
import { cancelAbsence } from './absences.tsx';
import { ColleagueField, PAUSE_MS, ResultingCalendars, Warnings } from './preview.tsx';

type Span = readonly [startsAt: number, endsAt: number];

interface AwayDialogProps {
  readonly person: string;
  /** The proposed time. By default, the absence begins now and lasts a week. */
  readonly span?: Span;
  readonly onClose: () => void;
}

export function AwayDialog({ onClose, person, span }: AwayDialogProps) {
  const onCall = useOnCall();
  const [[start, end], setSpan] = useState<Span>(
    () => span ?? [now.peek(), startOf(daysAfter(dayOf(now.peek()), 7))],
  );
  const [cover, setCover] = useState('');
  const { isBusy: isSaving, problem, run } = useAction();
  const [addedKeys, setAddedKeys] = useState(0);
  const times = { startsAt: new Date(start).toISOString(), endsAt: new Date(end).toISOString() };
  const key = cover === '' || end <= start ? null : JSON.stringify([cover, times, addedKeys]);
  const { error, isBusy, value } = useAnswer(key, PAUSE_MS, (signal) => {
    const body = { ...times, cover, author: 'preview', dryRun: true };
    return call('POST /people/{name}/away', { name: person, body, signal });
  });
  const save = async (author: string): Promise<void> => {
    const body = { ...times, cover, author };
    const { id } = await call('POST /people/{name}/away', { name: person, body });
    const text = `${cover} covers for ${person} from ${momentText(start)} until ${momentText(end)}.`;
    if (id) showMessage(text, { undo: () => cancelAbsence({ id, person }) });
    onClose();
  };
  return (
    <Dialog title={person === knownAuthor() ? 'I am away' : `${person} is away`} onClose={onClose}>
      <div class="travel absence">
        <div class="pair">
          <label class="field">
            <span>From ({zoneName()})</span>
            <TimeField at={start} onChange={(at) => setSpan([at, end])} />
          </label>
          <label class="field">
            <span>Until</span>
            <TimeField at={end} onChange={(at) => setSpan([start, at])} />
          </label>
        </div>
        <ColleagueField
          title="Who covers?"
          person={person}
          onCall={onCall.value}
          value={cover}
          onChange={setCover}
        />
        {end <= start && <Note tone="warn">The end must be after the start.</Note>}
        {cover === '' && (
          <p class="soft">
            The cover takes the shifts of <bdi>{person}</bdi> in every schedule, also after later
            edits. Choose a person to see the calendar.
          </p>
        )}
        {value !== null && (
          <div class="travel" aria-busy={isBusy} aria-live="polite">
            {value.overrides.length === 0 && (
              <Note tone="info">
                At present, <bdi>{person}</bdi> has no shift in this time.
              </Note>
            )}
            {value.partlyCovered?.map(({ endsAt, schedule, startsAt }) => (
              <Note key={schedule + startsAt} tone="info">
                <bdi>
                  {person} stays on call in {schedule}
                </bdi>{' '}
                from <Time at={startsAt} as="minute" /> until <Time at={endsAt} as="minute" />.
              </Note>
            ))}
            <Warnings {...value} onKeyAdded={() => setAddedKeys(addedKeys + 1)} />
            <ResultingCalendars calendars={value.schedules} marked={cover} />
          </div>
        )}
        <Problem message={problem ?? (error ? messageOf(error) : onCall.problem)} />
        <div class="actions">
          <Help page="schedules" section="away" />
          <Button onClick={onClose}>Cancel</Button>
          <Button
            kind="primary"
            needs="silence"
            disabled={value === null || isBusy || isSaving}
            onClick={() => withAuthor((author) => run(() => save(author)))}
          >
            Save
          </Button>
        </div>
      </div>
    </Dialog>
  );
}
