/** Acknowledges alerts with a comment or an end: in a form, or with one press until the morning. */

import { useState } from 'preact/hooks';
import { MORNING } from '#base/lib/text/morning.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Problem } from '../../../components/notices.tsx';
import {
  acknowledge,
  postAcks,
  type AckAction,
} from '../../../components/notifications/acknowledge.ts';
import type { Scope, Target } from '../../../components/notifications/selection.ts';
import { submitWith } from '../../../components/submit.ts';
import { signedInName } from '../../../core/access.ts';
import { counted } from '../../../core/counted.ts';
import { messageOf } from '../../../core/data.ts';
import { dayOf, nextTimeOfDay } from '../../../core/days.ts';
import { author } from '../../../core/settings.ts';
import { now, zoneName } from '../../../core/time.ts';
import type { Ack, Row } from '../list/rows.ts';
import { actionFor, targetOf, unacked } from './acks.tsx';

/** Returns the duration from now until the user's clock next shows `time`. */
function durationUntil(time: string): string {
  const from = Date.now();
  return `${Math.ceil((nextTimeOfDay(time, from) - from) / 1_000)}s`;
}

/** Returns the action that acknowledges alerts until the morning. With `own`, it changes the end of that acknowledgement. */
export function untilMorning(rows: readonly Row[], own?: Ack, scope?: Scope) {
  const isToday = dayOf(nextTimeOfDay(MORNING, now.value)) === dayOf(now.value);
  const run = (): void => {
    const duration = durationUntil(MORNING);
    if (own) acknowledge(targetOf(rows), 'edit', { comment: own.comment, duration });
    else acknowledge(unacked(rows, scope), actionFor(rows), { duration });
  };
  return { title: `Acknowledge until ${MORNING} ${isToday ? 'today' : 'tomorrow'}`, run };
}

interface AckFormProps {
  readonly target: Target;
  readonly action: AckAction;
  /** The user's own acknowledgement to edit, or undefined if the form creates a new one. */
  readonly own: Ack | undefined;
  readonly onClose: () => void;
}

export function AckForm({ action, onClose, own, target }: AckFormProps) {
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
      await postAcks(target, given, action);
      if (name !== knownAuthor()) author.value = name;
      onClose();
    } catch (error) {
      setProblem(messageOf(error));
    }
  };
  return (
    <Dialog
      title={own ? 'Your acknowledgement' : `Acknowledge ${counted(target.alerts.length, 'alert')}`}
      onClose={onClose}
    >
      <form class="travel" onSubmit={submitWith(submit)}>
        <label class="field">
          <span>Comment</span>
          <input {...bound('comment')} autofocus />
        </label>
        <label class="field">
          <span>Duration, such as 30m or 2h</span>
          <input {...bound('duration')} placeholder="as long as its policy allows" />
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
