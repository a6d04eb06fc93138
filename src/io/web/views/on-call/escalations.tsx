/** Lists the running escalations: urgent escalations first, and otherwise by when their next step is due. */

import type { EscalationAnswer } from '#service/api/acks.ts';
import { Button } from '../../components/button.tsx';
import { Labels } from '../../components/labels.tsx';
import { equalTo } from '../../components/matchers/equal-to.ts';
import { NameLink } from '../../components/name-link.tsx';
import { acknowledge } from '../../components/notifications/acknowledge.ts';
import { alertName, isPageByHand } from '../../components/notifications/alert-names.ts';
import { escalate } from '../../components/notifications/escalate.ts';
import { Time } from '../../components/time/time.tsx';
import { resource } from '../../core/api.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { filtersText } from '../../core/filters.ts';
import { linkTo } from '../../core/router.ts';
import { PeopleLinks } from './names.tsx';
import { useShowMore } from './show-more.tsx';

/** The most alerts whose names a row loads. The row only counts the other alerts. */
const NAMED_MAX = 8;

interface EscalationsProps {
  /** The escalations that match the search. */
  readonly rows: readonly EscalationAnswer[];
  readonly total: number;
  /** The names of all people. */
  readonly people: readonly string[];
}

export function Escalations({ people, rows, total }: EscalationsProps) {
  const sorted = rows.toSorted((a, b) => Number(a.urgency === 'low') - Number(b.urgency === 'low'));
  const [shown, more] = useShowMore(sorted, 5, 'escalation');
  if (total === 0) return <p class="soft">No escalation is running.</p>;
  return (
    <section class="card escalations">
      <h2>
        {rows.length < total && `${rows.length} of `}
        {counted(total, 'running escalation')}
      </h2>
      <ul>
        {shown.map((row) => (
          <Running key={`${row.escalation} ${row.group}`} row={row} people={people} />
        ))}
      </ul>
      {more}
    </section>
  );
}

function Running({
  people,
  row,
}: Pick<EscalationsProps, 'people'> & { readonly row: EscalationAnswer }) {
  const { escalation, groupLabels, nextAt, notified, round, step, tried, urgency } = row;
  // The buttons act on the alerts that the row counts, and not on an alert that has joined the group since.
  const { alerts = [] } = row;
  const filter = filtersText(equalTo(groupLabels));
  // The labels of an intake's incident or of a page by hand do not name the problem, so the alerts have to name it.
  const { alertname } = groupLabels;
  const isNamed =
    alertname !== undefined && !isPageByHand(groupLabels) && !('intake_id' in groupLabels);
  const fingerprint = isNamed ? [] : alerts.slice(0, NAMED_MAX);
  const named = useData(
    fingerprint.length === 0 ? null : resource('/alerts', { query: { fingerprint } }),
  ).value;
  const names = new Set(named?.map(({ annotations, labels }) => alertName(labels, annotations)));
  return (
    <li>
      <div class="subject">
        <a href={linkTo(['alerts'], { filter })}>
          <bdi>{[...names].join(', ') || (alertname ?? 'Alerts')}</bdi>
        </a>
        {alerts.length > 1 && <span class="soft">{counted(alerts.length, 'alert')}</span>}
        <Labels
          labels={groupLabels}
          without={['alertname', isPageByHand(groupLabels) ? 'id' : 'intake_id']}
        />
      </div>
      <p class="soft">
        <NameLink kind="escalations" name={escalation} />, step {step}
        {round > 1 && ` of round ${round}`}: <PeopleLinks people={notified} known={people} />{' '}
        reached{urgency === 'low' && ' by a quiet message'}
        {tried !== undefined && (
          <>
            ; <PeopleLinks people={tried} known={people} /> tried
          </>
        )}
      </p>
      <p>
        next step <Time at={nextAt} />
      </p>
      <span class="changes">
        <Button icon="check" needs="silence" onClick={() => acknowledge(alerts)}>
          Acknowledge
        </Button>{' '}
        <Button icon="up" needs="silence" onClick={() => escalate(alerts)}>
          Escalate
        </Button>
      </span>
    </li>
  );
}
