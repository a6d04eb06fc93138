/** What the dialogs for an absence and for a leaver share: the choice of a colleague, and the preview of the result. */

import { useState } from 'preact/hooks';
import type { ResultingCalendar } from '#service/api/people/absences.ts';
import type { AddedOverride, OnCallAnswer } from '#service/api/schedules.ts';
import { Button } from '../../../components/button.tsx';
import { spanOf, Week } from '../../../components/time/week.tsx';
import { dayOf, daysAfter, mondayOf, startOf } from '../../../core/days.ts';
import { zoneName } from '../../../core/time.ts';
import { BackupButton } from '../../definitions/backup-button.tsx';
import { ServerWarnings } from '../../definitions/warnings/warnings.tsx';
import { warningsIn } from '../../definitions/warnings/words.ts';
import './people.css';

/** How long the dialogs wait after the last input before they ask for a preview. */
export const PAUSE_MS = 200;
/** The number of weeks that a calendar shows at once. */
const WEEKS = 4;

interface ColleagueFieldProps {
  readonly title: string;
  /** The person who is replaced. */
  readonly person: string;
  readonly onCall: OnCallAnswer | null;
  readonly value: string;
  /** The label of the option that chooses nobody. */
  readonly emptyLabel?: string;
  readonly onChange: (name: string) => void;
}

/** Chooses somebody other than `person`. The people who share a schedule with that person come first. */
export function ColleagueField({
  emptyLabel = 'Choose a person',
  onCall,
  onChange,
  person,
  title,
  value,
}: ColleagueFieldProps) {
  const own = (onCall?.schedules ?? []).filter(({ people }) => people.includes(person));
  const near = new Set(own.flatMap(({ people }) => people));
  const others = (onCall?.people ?? []).filter((name) => name !== person).sort();
  const group = (label: string, names: readonly string[]) =>
    names.length > 0 && (
      <optgroup label={label}>
        {names.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </optgroup>
    );
  return (
    <label class="field">
      <span>{title}</span>
      <select class="input" value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        <option value="">{emptyLabel}</option>
        {group(
          'In the same schedules',
          others.filter((name) => near.has(name)),
        )}
        {group(
          'Other people',
          others.filter((name) => !near.has(name)),
        )}
      </select>
    </label>
  );
}

interface WarningsProps extends Pick<AddedOverride, 'backupOffers' | 'warningParts'> {
  /** Called when the user has added the key `backs_up`, so that the preview is out of date. */
  readonly onKeyAdded: () => void;
}

/** Shows the server's warnings. A button replaces the hint to add `backs_up`. */
export function Warnings({ backupOffers = [], onKeyAdded, ...answer }: WarningsProps) {
  return (
    <>
      <ServerWarnings
        warnings={warningsIn(answer).map((each) =>
          each.code === 'backup-offer' ? { ...each, hint: '' } : each,
        )}
      />
      {backupOffers.map((offer) => (
        <BackupButton key={offer.schedule} offer={offer} onAdded={onKeyAdded} />
      ))}
    </>
  );
}

interface CalendarsProps {
  readonly calendars: readonly ResultingCalendar[];
  /** The person whose shifts stand out. */
  readonly marked: string;
}

/** Shows the shifts that the schedules will have after the change. */
export function ResultingCalendars({ calendars, marked }: CalendarsProps) {
  const [wantedPage, setPage] = useState(0);
  const shifts = calendars[0]?.shifts ?? [];
  const from = shifts[0]?.startsAt;
  const to = shifts.at(-1)?.endsAt;
  if (from === undefined || to === undefined) return null;
  const mondays = [mondayOf(dayOf(Date.parse(from)))];
  for (
    let day = daysAfter(mondays[0] ?? '', 7);
    startOf(day) < Date.parse(to);
    day = daysAfter(day, 7)
  )
    mondays.push(day);
  const lastPage = Math.ceil(mondays.length / WEEKS) - 1;
  const page = Math.min(wantedPage, lastPage);
  const toneOf = (who: string): string =>
    who === '' ? 'bad gap' : who.split(' + ').includes(marked) ? 'info' : 'calm';
  return (
    <section class="resulting" aria-label="Resulting calendar">
      <div class="bar">
        <h3>Resulting calendar</h3>
        <span class="soft small">{zoneName()}</span>
        {lastPage > 0 && (
          <span class="end">
            <Button
              kind="quiet"
              icon="up"
              name="Earlier weeks"
              disabled={page === 0}
              onClick={() => setPage(page - 1)}
            />
            <Button
              kind="quiet"
              icon="down"
              name="Later weeks"
              disabled={page === lastPage}
              onClick={() => setPage(page + 1)}
            />
          </span>
        )}
      </div>
      {calendars.map(({ name, shifts: own }) => (
        <div key={name} role="group" aria-label={name}>
          <h4>
            <bdi>{name}</bdi>
          </h4>
          {mondays.slice(page * WEEKS, (page + 1) * WEEKS).map((monday) => (
            <Week key={monday} monday={monday} spans={own.map(spanOf)} toneOf={toneOf} />
          ))}
        </div>
      ))}
    </section>
  );
}
