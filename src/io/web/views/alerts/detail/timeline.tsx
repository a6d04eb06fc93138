/**
 * The timeline of an alert, in the order of time. The server words each past event, as it does for `tocsin explain`.
 * Routes, groups and decisions to send nothing are behind the button Details.
 */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Stories, StoryLine } from '#service/api/stories.ts';
import { Button } from '../../../components/button.tsx';
import type { IconName } from '../../../components/icon.tsx';
import type { Tone } from '../../../components/mark.tsx';
import { Outages, Problem } from '../../../components/notices.tsx';
import { WithdrawNote } from '../../../components/notifications/withdraw-note.tsx';
import { resource } from '../../../core/api.ts';
import { useData, type Data } from '../../../core/data.ts';
import { inPageZone } from '../../../core/time.ts';
import { ClockTime, Step } from './step.tsx';

/** This many of the newest lines are shown at first, and as many more with each request. Notes are always shown. */
const LINES_STEP = 25;
/** The first request covers this many days on which the alert occurs. Each further request multiplies them. */
const FIRST_DAYS = 14;
const DAYS_FACTOR = 4;

const LOOKS: Readonly<Partial<Record<StoryLine['what'], readonly [IconName, Tone]>>> = {
  breach: ['warning', 'warn'],
  firing: ['firing', 'bad'],
  flapped: ['refresh', 'warn'],
  resolved: ['check', 'good'],
  recovered: ['check', 'good'],
  notified: ['notifications', 'info'],
  'not reached': ['warning', 'bad'],
  refused: ['cross', 'bad'],
  'given up': ['cross', 'warn'],
  'no answer': ['question', 'warn'],
  unconfirmed: ['question', 'warn'],
  'not known': ['question', 'warn'],
  owed: ['pending', 'warn'],
  'held back': ['pause', 'calm'],
  silence: ['silences', 'calm'],
  config: ['edit', 'calm'],
  acknowledged: ['person', 'good'],
  note: ['edit', 'info'],
  escalation: ['up', 'warn'],
};

interface AlertHistory extends Data<Stories> {
  /** Whether the history begins at `from`, so that the alert may have earlier events. */
  readonly isRecent: boolean;
  readonly loadEarlier: () => void;
}

/**
 * Loads the history of an alert from the journal. With `from`, it begins at that time until the user asks for more.
 */
export function useAlertHistory(alert: string, from = NaN): AlertHistory {
  const [days, setDays] = useState<number | null>(null);
  const isRecent = days === null && Number.isFinite(from);
  const data = useData(
    resource('/history/explain', {
      query: {
        alert,
        days: days ?? FIRST_DAYS,
        quick: 'true',
        ...(isRecent && { from: new Date(from).toISOString() }),
      },
    }),
  );
  return { ...data, isRecent, loadEarlier: () => setDays((days ?? FIRST_DAYS) * DAYS_FACTOR) };
}

interface TimelineProps {
  readonly history: AlertHistory;
  readonly heading?: ComponentChildren;
  /** What follows the timeline while its details are shown. */
  readonly details?: ComponentChildren;
  /** The steps that follow the past events: what mutes the alert now, and what happens next. */
  readonly children?: ComponentChildren;
}

export function Timeline({ children, details, heading, history }: TimelineProps) {
  const { isOld, isRecent, loadEarlier, problem, refresh, value } = history;
  const [hasDetails, setHasDetails] = useState(false);
  const [count, setCount] = useState(LINES_STEP);
  const all = value?.stories.flatMap((story) => story.lines) ?? [];
  // If nobody was notified, the decisions to send nothing are the story.
  const isUntold = !all.some(({ what }) => what === 'notified');
  const lines = all.filter(
    ({ isDetail, what }) => hasDetails || !isDetail || (isUntold && what === 'held back'),
  );
  const shown = lines.filter(({ note }, i) => i >= lines.length - count || note !== undefined);
  const beginnings = laterBeginningsIn(shown);
  const isCut = shown.length < lines.length;
  const showEarlier = (): void => {
    if (!isCut) loadEarlier();
    setCount(count + LINES_STEP);
  };
  return (
    <section class="story" aria-label="Timeline">
      <header>
        <h3>{heading ?? 'What happened'}</h3>
        <Button
          kind="quiet"
          icon={hasDetails ? 'down' : 'right'}
          pressed={hasDetails}
          onClick={() => setHasDetails(!hasDetails)}
        >
          Details
        </Button>
      </header>
      <Problem message={problem} onRetry={refresh} />
      {isOld && problem === null && <p class="soft">Reading the history…</p>}
      {!isOld && (isCut || value?.hasEarlier === true || (isRecent && hasDetails)) && (
        <Button kind="quiet" icon="history" onClick={showEarlier}>
          Show earlier history
        </Button>
      )}
      {!isOld && all.length === 0 && <p class="soft">Nothing is recorded about it.</p>}
      {!isOld && all.length === 0 && <Outages outages={value?.outages} />}
      {!isOld && value?.breachesLeftOut !== undefined && (
        <p class="soft">
          To save space, the journal has left out some breaches. A pending breach may be left out
          until its alert fires.
        </p>
      )}
      <ol>
        {shown.map((line, position) => (
          <PastStep
            key={position}
            line={line}
            hasDetails={hasDetails}
            beginsFiring={beginnings.has(line)}
            history={history}
          />
        ))}
        {children}
      </ol>
      {all.length === 0 &&
        value?.unknown.map((text) => (
          <p key={text} class="soft small">
            {inPageZone(text)}
          </p>
        ))}
      {hasDetails && details}
    </section>
  );
}

/** Returns the first line of each firing that follows an earlier firing. The breach belongs to its firing. */
function laterBeginningsIn(lines: readonly StoryLine[]): ReadonlySet<StoryLine> {
  const beginnings = new Set<StoryLine>();
  let hasEnded = false;
  for (const line of lines) {
    if (['breach', 'firing', 'flapped'].includes(line.what)) {
      if (hasEnded) beginnings.add(line);
      hasEnded = false;
    }
    hasEnded ||= ['resolved', 'recovered', 'flapped'].includes(line.what);
  }
  return beginnings;
}

function PastStep({
  beginsFiring,
  hasDetails,
  history,
  line,
}: {
  readonly history: AlertHistory;
  readonly line: StoryLine;
  readonly hasDetails: boolean;
  readonly beginsFiring: boolean;
}) {
  const { at, isDetail, note, outage, text, shortText = text, times, until, what } = line;
  const [icon, tone] = LOOKS[what] ?? ['dot', 'calm'];
  const isOutage = outage !== undefined && what === 'no leader' && times === 1;
  const textHasCount = what === 'flapped' || line.textWithoutTries !== undefined;
  // The whole text is the sentence, then a colon and the note, and then the details.
  const details = text.slice(shortText.length + (note === undefined ? 0 : `: ${note}`.length));
  return (
    <Step
      icon={icon}
      tone={isDetail ? 'calm' : tone}
      at={at}
      kind={isDetail && hasDetails ? 'minor' : undefined}
      note={
        note !== undefined && (
          <>
            <WithdrawNote
              fingerprint={history.value?.stories[0]?.fingerprint ?? ''}
              at={at}
              text={note}
              onWithdrawn={history.refresh}
            />
            <blockquote dir="auto">{note}</blockquote>
          </>
        )
      }
      beginsFiring={beginsFiring}
    >
      {inPageZone(isOutage ? outage.text : shortText)}
      <span class="soft">
        {hasDetails && inPageZone(details)}
        {outage &&
          what !== 'no leader' &&
          ` · It may have begun earlier. ${inPageZone(outage.text)}`}
        {times > 1 && (
          <>
            {' · '}
            {!textHasCount && `${times} times, `}
            last at <ClockTime at={until} />
          </>
        )}
      </span>
    </Step>
  );
}
