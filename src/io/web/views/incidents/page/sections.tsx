/** The sections Notes, Timeline and Alerts of an incident's page. */

import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import type { IncidentDocument } from '#service/api/incident.ts';
import { Button } from '../../../components/button.tsx';
import { Icon, type IconName } from '../../../components/icon.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Mark, type Tone } from '../../../components/mark.tsx';
import { endingText } from '../../../components/notifications/ending-text.ts';
import { WithdrawNote } from '../../../components/notifications/withdraw-note.tsx';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { dayOf, dayText } from '../../../core/days.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';
import { mayAct } from './buttons.tsx';

interface SectionProps {
  readonly incident: IncidentDocument;
}

export function Notes({ incident, onChange }: SectionProps & { readonly onChange: () => void }) {
  const { id, notes, startedAt } = incident;
  return (
    <section class="card" aria-label="Notes">
      <h2>Notes</h2>
      {notes.length === 0 && <p class="soft">Nobody has written a note.</p>}
      <ul class="involved">
        {notes.map(({ at, author, text }) => (
          <li key={`${at} ${author} ${text}`}>
            <p class="written" dir="auto">
              {text}
            </p>
            <p class="soft">
              <bdi>{author}</bdi>, <Time at={at} as="second" day={startedAt} />
            </p>
            {mayAct() && (
              <span class="end">
                <WithdrawNote incident={id} at={at} text={text} onWithdrawn={onChange} />
              </span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

const LOOKS: Readonly<Record<string, readonly [IconName, Tone]>> = {
  breach: ['warning', 'warn'],
  firing: ['firing', 'bad'],
  resolved: ['check', 'good'],
  flapped: ['refresh', 'warn'],
  paged: ['notifications', 'info'],
  lonePage: ['notifications', 'warn'],
  notified: ['notifications', 'calm'],
  told: ['notifications', 'calm'],
  responder: ['person', 'info'],
  muted: ['silences', 'calm'],
  ack: ['person', 'good'],
  step: ['up', 'warn'],
  escalate: ['up', 'warn'],
  reassigned: ['routing', 'warn'],
  silence: ['silences', 'calm'],
  noted: ['edit', 'info'],
};

/** A longer timeline shows its first and its last lines, and has a button for the lines between them. */
const LINES_SHOWN = 30;

export function Timeline({ incident: { startedAt, timeline } }: SectionProps) {
  const [isWhole, setWhole] = useState(false);
  const hidden = isWhole ? 0 : Math.max(0, timeline.length - LINES_SHOWN);
  const lines = timeline.toSpliced(LINES_SHOWN / 2, hidden);
  const dayAt = (position: number): string => dayOf(Date.parse(lines[position]?.at ?? startedAt));
  return (
    <section class="card" aria-label="Timeline">
      <h2>Timeline</h2>
      <ol class="course">
        {lines.map(({ at, isTrouble, text, until, what }, position) => {
          const [icon, tone] = isTrouble
            ? (['warning', 'bad'] as const)
            : (LOOKS[what] ?? ['dot', 'calm']);
          return (
            <Fragment key={position}>
              {hidden > 0 && position === LINES_SHOWN / 2 && (
                <li class="between">
                  <Button onClick={() => setWhole(true)}>
                    Show {counted(hidden, 'more line')}
                  </Button>
                </li>
              )}
              {dayAt(position) !== dayAt(position - 1) && (
                <li class="between">{dayText(dayAt(position))}</li>
              )}
              <li>
                <Time at={at} as="second" day={at} />
                <span class={`knot tone-${tone}`}>
                  <Icon name={icon} />
                </span>
                <p>
                  <bdi>{inPageZone(text)}</bdi>
                  {until !== undefined && (
                    <span class="soft">
                      {' '}
                      · last at <Time at={until} as="second" day={at} />
                    </span>
                  )}
                </p>
              </li>
            </Fragment>
          );
        })}
      </ol>
    </section>
  );
}

/** With more alerts than this, their list is folded at first. */
const ALERTS_OPEN_MAX = 5;

export function Members({ incident }: SectionProps) {
  const { alertCount, alerts, firing, labels } = incident;
  const list = (
    <ul class="involved members">
      {alerts.map(({ endedAt, ending, fingerprint, firings, startedAt, title }) => (
        <li key={fingerprint}>
          <p>
            <a href={linkTo(['alerts', fingerprint])}>
              <bdi>{title}</bdi>
            </a>
            {ending === null && (
              <Mark tone="bad" icon="firing">
                firing
              </Mark>
            )}
          </p>
          <p class="soft">
            Fired {firings > 1 ? `${counted(firings, 'time')} from` : 'at'}{' '}
            <Time at={startedAt} as="second" day={incident.startedAt} />.{' '}
            {endedAt !== null && endingText(ending, startedAt, endedAt)}
            {ending === 'unknown' && 'Its end is not known.'}
          </p>
        </li>
      ))}
    </ul>
  );
  return (
    <section class="card" aria-label="Alerts">
      <h2>Alerts</h2>
      <Labels labels={labels} />
      {alertCount <= ALERTS_OPEN_MAX ? (
        list
      ) : (
        <details>
          <summary>
            {counted(alertCount, 'alert')}
            {firing.length > 0 &&
              `, ${firing.length === alertCount ? 'all' : firing.length.toLocaleString('en')} firing`}
          </summary>
          {list}
          {alerts.length < alertCount && (
            <p class="soft">
              Only {alerts.length} alerts are listed. The full report has all of them.
            </p>
          )}
        </details>
      )}
    </section>
  );
}
