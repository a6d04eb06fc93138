/** The tables of the review: the summary, the teams, the load of each person, the alerts that woke people most, and availability. */

import type { ComponentChildren } from 'preact';
import { isPageByHand } from '#base/lib/text/alert-names.ts';
import type {
  Availability as Times,
  Compared,
  LoadFigures,
  Review,
  Totals,
} from '#service/api/review.ts';
import { Table, type Column } from '../../../components/table.tsx';
import { counted } from '../../../core/counted.ts';
import { linkTo, route } from '../../../core/router.ts';
import { Legend } from './charts.tsx';
import { UNRESOLVED, type Selection } from './links.ts';
import { Figure, Section, type ReviewProps } from './parts.tsx';

type FigureProps<Figures> = Parameters<typeof Figure<Figures>>[0];
type Measure<Figures> = Pick<FigureProps<Figures>, 'of' | 'unit' | 'selection'>;

const timeTo = (
  key: 'toAcknowledge' | 'toResolve',
  percentile: 'medianMs' | 'p90Ms',
): Measure<Totals> => ({
  of: (totals) => totals[key]?.[percentile],
  unit: 'duration',
  selection: { answer: 'acknowledged' },
});

const count = <Key extends string>(
  key: Key,
  selection: Selection = {},
): Measure<Record<Key, number>> => ({ of: (figures) => figures[key], selection });

/** Selecting all hours leaves out the incidents that paged nobody. */
const INTERRUPTIONS = count('interruptions', { hour: '0-23' });
const SLEEP = count('sleep', { hour: '22-7' });
const FIRINGS: Measure<Totals> = { of: ({ firings }) => firings };
const UNCONFIRMED: Measure<LoadFigures> = { of: ({ unconfirmed }) => unconfirmed };
const ON_CALL: Measure<{ onCallMs: number }> = { of: ({ onCallMs }) => onCallMs, unit: 'hours' };

/** The tiles of the summary. The first figure of each tile is its headline. */
const TILES: readonly Readonly<Record<string, Measure<Totals>>>[] = [
  {
    Incidents: count('incidents'),
    Acknowledged: count('acknowledged', { answer: 'acknowledged' }),
    Held: count('held', { answer: 'held' }),
    Unanswered: count('unanswered', { answer: 'unanswered' }),
    'Firings of their alerts': FIRINGS,
  },
  {
    'Median time to acknowledge': timeTo('toAcknowledge', 'medianMs'),
    '90th percentile': timeTo('toAcknowledge', 'p90Ms'),
  },
  {
    'Median time to resolve': timeTo('toResolve', 'medianMs'),
    '90th percentile': timeTo('toResolve', 'p90Ms'),
    'Median time if held or unanswered': {
      of: (it) => it.toResolveUnacknowledged?.medianMs,
      unit: 'duration',
    },
    'Not resolved': count('unresolved', { ending: UNRESOLVED }),
    'Expired, so not resolved': count('expired', { ending: 'expired' }),
  },
  {
    Interruptions: INTERRUPTIONS,
    'During sleep': SLEEP,
    Unconfirmed: UNCONFIRMED,
    'On call': ON_CALL,
  },
];

export function Summary({ review }: ReviewProps) {
  return (
    <Section
      review={review}
      title="Summary"
      about="An incident is the alerts of one group that began to fire together. Only urgent incidents count, and no test pages. A person's pages within five minutes are one interruption."
      tables={{ summary: 'CSV' }}
    >
      <div class="tiles">
        {TILES.map((tile, i) => (
          <Tile key={i} review={review} row={review.summary} measures={tile} />
        ))}
      </div>
    </Section>
  );
}

interface TileProps<Figures> extends Pick<FigureProps<Figures>, 'review' | 'row'> {
  readonly measures: Readonly<Record<string, Measure<Figures>>>;
}

function Tile<Figures>({ measures, review, row }: TileProps<Figures>) {
  return (
    <dl>
      {Object.entries(measures).map(([title, measure]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>
            <Figure review={review} row={row} {...measure} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** Returns a column for each measure. `selectionOf` selects the incidents of a row. */
function figureColumns<Figures, Row extends Compared<Figures>>(
  review: Review,
  selectionOf: (row: Row) => Selection,
  measures: Readonly<Record<string, Measure<Figures>>>,
): readonly Column<Row>[] {
  return Object.entries(measures).map(([title, measure]) => ({
    title,
    isNumber: true,
    cell(row) {
      const selection = measure.selection && { ...selectionOf(row), ...measure.selection };
      return <Figure review={review} row={row} {...measure} selection={selection} />;
    },
  }));
}

type TeamRow = NonNullable<Review['teams']>[number];

export function Teams({ review }: ReviewProps) {
  if (review.teams === undefined || review.team !== undefined) return null;
  const query = Object.fromEntries(route.value.query);
  const name = ({ team }: TeamRow): ComponentChildren =>
    team === null ? 'No team' : <a href={linkTo(['incidents'], { ...query, team })}>{team}</a>;
  const figures = figureColumns<Totals, TeamRow>(review, ({ policies }) => ({ policy: policies }), {
    Incidents: count('incidents'),
    Firings: FIRINGS,
    Unanswered: count('unanswered', { answer: 'unanswered' }),
    'To acknowledge': timeTo('toAcknowledge', 'medianMs'),
    'To resolve': timeTo('toResolve', 'medianMs'),
    Interruptions: INTERRUPTIONS,
    Sleep: SLEEP,
  });
  return (
    <Section
      review={review}
      title="Teams"
      about="An incident counts for the team of each of its policies. The times are medians, and begin at the reassignment if a team got the incident that way."
      tables={{ teams: 'CSV' }}
    >
      <Table
        caption="Teams"
        columns={[{ title: 'Team', cell: name }, ...figures]}
        rows={review.teams}
        keyOf={({ team }) => team ?? ''}
      />
    </Section>
  );
}

type PersonRow = Review['people'][number];

export function People({ review }: ReviewProps) {
  const { people } = review;
  const counts = people.flatMap(({ current, previous }) => [current, previous]);
  const most = Math.max(1, ...counts.map((load) => load?.interruptions ?? 0));
  const width = (part: number) => ({ width: `${(100 * part) / most}%` });
  const name = ({ current, person, previous }: PersonRow): ComponentChildren => (
    <>
      <bdi>{person}</bdi>
      <span class="load" aria-hidden="true">
        {(['sleep', 'other', 'working'] as const).map((kind) => (
          <i key={kind} class={kind} style={width(current?.[kind] ?? 0)} />
        ))}
      </span>
      {previous !== null && (
        <span class="load previous" aria-hidden="true">
          <i style={width(previous.interruptions)} />
        </span>
      )}
    </>
  );
  const bySchedule = ({ schedules }: PersonRow): ComponentChildren =>
    schedules.map((row) => (
      <p key={row.schedule} class="served">
        <bdi>{row.schedule}</bdi> <Figure review={review} row={row} {...ON_CALL} />
      </p>
    ));
  const hasUnconfirmed = counts.some((load) => load !== null && load.unconfirmed > 0);
  const figures = figureColumns<LoadFigures, PersonRow>(
    review,
    ({ formerNames, person }) => ({ person: [person, ...formerNames] }),
    {
      Interruptions: INTERRUPTIONS,
      Sleep: SLEEP,
      Other: { of: ({ other }) => other },
      Working: count('working', { hour: '8-17', weekday: '1-5' }),
      ...(hasUnconfirmed && { Unconfirmed: UNCONFIRMED }),
      'On call': ON_CALL,
    },
  );
  return (
    <Section
      review={review}
      title="The load of each person"
      about="Hours on call are as they were served, with overrides. Overlapping shifts count once in the total."
      tables={{ people: 'CSV', schedules: 'CSV by schedule' }}
    >
      {people.length === 0 ? (
        <p class="soft">Nobody was paged or on call.</p>
      ) : (
        <div class="loads">
          <Legend hasPrevious={review.summary.previous !== null} />
          <Table
            caption="The load of each person"
            columns={[
              { title: 'Person', cell: name },
              ...figures,
              { title: 'By schedule', cell: bySchedule },
            ]}
            rows={people}
            keyOf={({ person }) => person}
          />
        </div>
      )}
    </Section>
  );
}

type AlertRow = Review['alerts'][number];

export function Alerts({ review }: ReviewProps) {
  const figures = figureColumns<NonNullable<AlertRow['current']>, AlertRow>(
    review,
    ({ alertname }) => ({ filter: `alertname=${JSON.stringify(alertname)}` }),
    {
      Sleep: SLEEP,
      Interruptions: INTERRUPTIONS,
      Incidents: count('incidents'),
      Healed: {
        of: ({ healed, incidents }) => (incidents === 0 ? undefined : healed / incidents),
        unit: 'percent',
        selection: { answer: 'unanswered' },
      },
    },
  );
  return (
    <Section
      review={review}
      title="The alerts that woke people most"
      about="Healed is the share of incidents that recovered before anybody acknowledged. A silence is no acknowledgement, and an expiry is no recovery."
      tables={{ alerts: 'CSV' }}
    >
      {review.alerts.length === 0 ? (
        <p class="soft">No alert interrupted anybody.</p>
      ) : (
        <Table
          caption="The alerts that woke people most"
          columns={[
            {
              title: 'Alert',
              cell: ({ alertname }) => (
                <bdi>
                  {isPageByHand({ alertname }) ? 'Pages by hand' : alertname || '(no name)'}
                </bdi>
              ),
            },
            ...figures,
            { title: 'Flaps', cell: flapsOf },
          ]}
          rows={review.alerts}
          keyOf={({ alertname }) => alertname}
        />
      )}
    </Section>
  );
}

function flapsOf({ flaps, quietForMs }: AlertRow): ComponentChildren {
  if (flaps === 0) return <span class="soft">None</span>;
  if (quietForMs === null) return counted(flaps, 'flap');
  // Rounding down would suggest a value that is too short.
  const minutes = Math.ceil(quietForMs / 60_000);
  return (
    <>
      {counted(flaps, 'flap')}, and none with <code>for: {minutes}m</code>
    </>
  );
}

const AVAILABILITY: Readonly<Record<string, Measure<Times>>> = {
  Available: { of: ({ percent }) => percent ?? undefined, unit: 'availability' },
  Down: { of: ({ downMs }) => downMs, unit: 'duration' },
  Unknown: { of: ({ unknownMs }) => unknownMs, unit: 'duration' },
};

export function Availability({ review }: ReviewProps) {
  const current = review.periods.current.availability;
  const previous = review.periods.previous.availability;
  const row = {
    current: current.percent === null ? null : current,
    previous: previous.percent === null ? null : previous,
  };
  return (
    <Section
      review={review}
      title="Tocsin's own availability"
      about="The share of the time in which Tocsin was running and had a leader. Unknown time counts neither as up nor as down."
      tables={{ availability: 'CSV' }}
    >
      <div class="tiles availability">
        {Object.entries(AVAILABILITY).map(([title, measure]) => (
          <Tile key={title} review={review} row={row} measures={{ [title]: measure }} />
        ))}
      </div>
    </Section>
  );
}
