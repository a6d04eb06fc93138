/** The buttons that acknowledge or take over the open alert or a selection, and the form for a comment and an end. */

import { useState } from 'preact/hooks';
import { MORNING } from '../../../../base/lib/text/morning.ts';
import type { AckAnswer } from '../../../../service/api/acks.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Problem } from '../../../components/notices.tsx';
import {
  acknowledge,
  postAcks,
  unacknowledge,
  type AckAction,
} from '../../../components/notifications/acknowledge.ts';
import { submitWith } from '../../../components/submit.ts';
import { signedInName } from '../../../core/access.ts';
import { counted } from '../../../core/counted.ts';
import { messageOf } from '../../../core/data.ts';
import { dayOf, nextTimeOfDay } from '../../../core/days.ts';
import { pastPoint } from '../../../core/past.ts';
import { author } from '../../../core/settings.ts';
import { now, zoneName } from '../../../core/time.ts';
import './acks.css';
import type { Row } from '../list/rows.ts';
import { acksOf, actionFor, unacked } from './acks.tsx';

interface AckButtonsProps {
  readonly rows: readonly Row[];
  /** Whether the button that acknowledges until the morning comes before or after Acknowledge. By default it is left out. */
  readonly morning?: 'first' | 'second';
}

export function AckButtons({ morning, rows }: AckButtonsProps) {
  const [isAsking, setAsking] = useState(false);
  if (pastPoint !== null) return null;
  const [open, acks] = [unacked(rows), acksOf(rows)];
  const user = knownAuthor();
  const own = rows.length === 1 ? acks.find((ack) => ack.author === user && !ack.held) : undefined;
  const ofOthers = acks.flatMap((ack) => (ack.author === user ? [] : ack.fingerprint));
  const isMorningFirst = morning === 'first' && open.length > 0;
  const kind = isMorningFirst ? 'plain' : 'primary';
  const untilMorning = (): void => {
    const duration = durationUntil(MORNING);
    if (own) acknowledge([own.fingerprint], 'edit', { comment: own.comment, duration });
    else acknowledge(open, actionFor(rows), { duration });
  };
  const morningButton = morning !== undefined && (open.length > 0 || own !== undefined) && (
    <Button
      kind={isMorningFirst ? 'primary' : 'plain'}
      icon="check"
      needs="silence"
      onClick={untilMorning}
    >
      Until {timeOfDayText(MORNING)}
    </Button>
  );
  return (
    <>
      {isMorningFirst && morningButton}
      {open.length > 0 && (
        <span class="joined">
          <Button
            kind={kind}
            icon="check"
            needs="silence"
            onClick={() => acknowledge(open, actionFor(rows))}
          >
            {rows.length === 1 ? 'Acknowledge' : `Acknowledge ${open.length}`}
          </Button>
          <Button
            kind={kind}
            icon="edit"
            name="With a comment or a duration"
            needs="silence"
            onClick={() => setAsking(true)}
          />
        </span>
      )}
      {!isMorningFirst && morningButton}
      {ofOthers.length > 0 && (
        <Button icon="person" needs="silence" onClick={() => acknowledge(ofOthers, 'take')}>
          {rows.length === 1 ? 'Take over' : `Take over ${ofOthers.length}`}
        </Button>
      )}
      {acks.length > 0 && (
        <span class="joined">
          <Button icon="cross" needs="silence" onClick={() => void unacknowledge(acks)}>
            {rows.length === 1 ? 'Unacknowledge' : `Unacknowledge ${acks.length}`}
          </Button>
          {own && (
            <Button
              icon="edit"
              name="Change comment or duration"
              needs="silence"
              onClick={() => setAsking(true)}
            />
          )}
        </span>
      )}
      {isAsking && (
        <AckForm
          alerts={own ? [own.fingerprint] : open}
          action={own ? 'edit' : actionFor(rows)}
          own={own}
          onClose={() => setAsking(false)}
        />
      )}
    </>
  );
}

/** Returns the duration from now until the user's clock next shows `time`. */
function durationUntil(time: string): string {
  const from = Date.now();
  return `${Math.ceil((nextTimeOfDay(time, from) - from) / 1_000)}s`;
}

/** Returns for example `09:00 tomorrow`. */
function timeOfDayText(time: string): string {
  const isToday = dayOf(nextTimeOfDay(time, now.value)) === dayOf(now.value);
  return `${time} ${isToday ? 'today' : 'tomorrow'}`;
}

interface AckFormProps {
  readonly alerts: readonly string[];
  readonly action: AckAction;
  /** The user's own acknowledgement to edit, or undefined if the form creates a new one. */
  readonly own: AckAnswer | undefined;
  readonly onClose: () => void;
}

function AckForm(props: AckFormProps) {
  // Keep the alerts that the user saw when the form opened, even if others acknowledge some of them meanwhile.
  const [{ action, alerts, own }] = useState(props);
  const [problem, setProblem] = useState<string | null>(null);
  const [terms, setTerms] = useState({
    author: knownAuthor(),
    comment: own?.comment ?? '',
    duration: own?.expiresAt
      ? `${Math.max(1, Math.round((Date.parse(own.expiresAt) - Date.now()) / 60_000))}m`
      : '',
    until: '',
  });
  const bound = (key: keyof typeof terms) => ({
    class: 'input',
    value: terms[key],
    onInput: ({ currentTarget }: { currentTarget: HTMLInputElement }) =>
      setTerms((before) => ({
        ...before,
        // A duration and a time exclude each other, so typing into either field empties the other field.
        ...((key === 'duration' || key === 'until') && { duration: '', until: '' }),
        [key]: currentTarget.value,
      })),
  });
  const submit = async (): Promise<void> => {
    const name = terms.author.trim();
    const duration =
      terms.until === '' ? terms.duration.replaceAll(' ', '') : durationUntil(terms.until);
    try {
      const given = { author: name, comment: terms.comment, ...(duration && { duration }) };
      await postAcks(alerts, given, action);
      if (name !== knownAuthor()) author.value = name;
      props.onClose();
    } catch (error) {
      setProblem(messageOf(error));
    }
  };
  return (
    <Dialog
      title={own ? 'Your acknowledgement' : `Acknowledge ${counted(alerts.length, 'alert')}`}
      onClose={props.onClose}
    >
      <form class="travel" onSubmit={submitWith(submit)}>
        <label class="field">
          <span>Comment</span>
          <input {...bound('comment')} autofocus />
        </label>
        <label class="field">
          <span>Duration, such as 30m or 2h</span>
          <input {...bound('duration')} placeholder="until it resolves, or ack_timeout" />
        </label>
        <label class="field">
          <span>Or until a time of day ({zoneName()})</span>
          <input {...bound('until')} type="time" />
        </label>
        <label class="field">
          <span>Author</span>
          <input
            {...bound('author')}
            required
            readOnly={own !== undefined || signedInName() !== null}
          />
        </label>
        <Problem message={problem} />
        <div class="actions">
          <Button kind="primary" type="submit">
            {own ? 'Save' : 'Acknowledge'}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
