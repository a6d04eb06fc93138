/** The controls for viewing the past: the banner on a page that shows the past, and the dialog for choosing a time. */

import { useState } from 'preact/hooks';
import { pastPoint, earliest, pastUrl, shownAt, travel } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';
import { inputText } from '../../core/time-input.ts';
import { exactText, spanText, zoneName } from '../../core/time.ts';
import { Button } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { Icon } from '../icon.tsx';
import { submitWith } from '../submit.ts';
import { TimeField } from './time-field.tsx';
import './time-travel.css';

const MINUTE_MS = 60_000;
const STEPS = [-60, -10, -1, 1, 10, 60];

/** The banner that says that the page shows the past. It has links to nearby times. */
export function PastBanner() {
  const at = shownAt.value;
  return (
    <section class="past" aria-label="Time travel">
      <Icon name="history" />
      <p>
        <strong>This is the past:</strong>{' '}
        {at !== null && <time dateTime={new Date(at).toISOString()}>{exactText(at)}</time>}{' '}
        {at !== null && <span>({spanText(Math.max(0, Date.now() - at))} ago)</span>}
      </p>
      <div class="steps">
        {at !== null &&
          STEPS.map((minutes) => (
            <a
              key={minutes}
              class={Math.abs(minutes) === 60 ? 'far' : ''}
              href={pastUrl(at + minutes * MINUTE_MS)}
              aria-label={`${spanText(Math.abs(minutes) * MINUTE_MS)} ${minutes < 0 ? 'earlier' : 'later'}`}
            >
              {minutes < 0 ? '−' : '+'}
              {spanText(Math.abs(minutes) * MINUTE_MS)}
            </a>
          ))}
        {earliest.value !== null && (
          // Add one millisecond, because the exact earliest time may resolve to just before its log entry.
          <a href={pastUrl(earliest.value + 1)}>Earliest that is known</a>
        )}
        {earliest.value !== null && at !== null && (
          <a href={eventsAround(at)}>Events around this time</a>
        )}
        <a class="now" href={pastUrl(null)}>
          Back to now
        </a>
      </div>
    </section>
  );
}

/** Returns the link to the events of the hour before and after `at`. The journal reaches further back than past states do. */
function eventsAround(at: number): string {
  const after = (minutes: number): string => new Date(at + minutes * MINUTE_MS).toISOString();
  return (
    location.pathname + linkTo(['incidents'], { show: 'events', from: after(-60), to: after(60) })
  );
}

/** The dialog that asks which time to show. */
export function TravelDialog({ onClose }: { readonly onClose: () => void }) {
  const now = Date.now();
  const [at, setAt] = useState(shownAt.peek() ?? now - 60 * MINUTE_MS);
  const choices: readonly (readonly [string, number])[] = [
    ['5 minutes ago', now - 5 * MINUTE_MS],
    ['1 hour ago', now - 60 * MINUTE_MS],
    ['Last night, 3:00', lastNight(now)],
    ['This time yesterday', now - 24 * 60 * MINUTE_MS],
  ];
  return (
    <Dialog title="Look at the past" onClose={onClose}>
      <form class="travel" onSubmit={submitWith(() => travel(at))}>
        <p class="soft">
          Every view shows what was known at that instant. The time is part of the page's address,
          so you can send the address to others.
        </p>
        <div class="choice moments">
          {choices.map(([words, instant]) => (
            <button key={words} type="button" onClick={() => travel(instant)}>
              {words}
            </button>
          ))}
        </div>
        <label class="field">
          <span>Date and time ({zoneName()})</span>
          <TimeField step={1} max={inputText(now)} at={at} onChange={setAt} />
        </label>
        <div class="actions">
          {pastPoint !== null && <Button onClick={() => travel(null)}>Back to now</Button>}
          <Button type="submit" kind="primary" icon="history">
            Go there
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Returns the most recent 03:00 in the time zone of this browser. */
function lastNight(nowMs: number): number {
  const night = new Date(nowMs);
  night.setHours(3, 0, 0, 0);
  if (night.getTime() > nowMs) night.setDate(night.getDate() - 1);
  return night.getTime();
}
