/** Lists the running escalations, ordered by when their next step is due. */

import type { EscalationAnswer } from '../../../../api/acks.ts';
import { equalTo } from '../../components/matchers/equal-to.ts';
import { NameLink } from '../../components/name-link.tsx';
import { acknowledge } from '../../components/notifications/acknowledge.ts';
import type { AlertAnswer } from '../../../../api/alertmanager.ts';
import { Button } from '../../components/button.tsx';
import { escalate } from '../../components/notifications/escalate.ts';
import { Labels } from '../../components/labels.tsx';
import { showMessage } from '../../components/messages.tsx';
import { alertName } from '../../components/notifications/alert-names.ts';
import { showError } from '../../components/show-error.ts';
import { Time } from '../../components/time/time.tsx';
import { withQuery } from '../../core/address.ts';
import { counted } from '../../core/counted.ts';
import { useData } from '../../core/data.ts';
import { filtersText, filterText } from '../../core/filters.ts';
import { read } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { PeopleLinks } from './names.tsx';
import { useShowMore } from './show-more.tsx';

interface EscalationsProps {
  /** The escalations that match the search. */
  readonly rows: readonly EscalationAnswer[];
  readonly total: number;
  /** The names of all people. */
  readonly people: readonly string[];
}

export function Escalations({ people, rows, total }: EscalationsProps) {
  const [shown, more] = useShowMore(rows, 5, 'escalation');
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
  const filters = equalTo(groupLabels);
  const filter = filtersText(filters);
  // The labels of an intake's incident are only the intake and an id, so its first alert has to name the problem.
  const [alert] =
    useData<readonly AlertAnswer[]>(
      'intake_id' in groupLabels
        ? withQuery('tocsin/v1/alerts', { first: 1, filter: filters.map(filterText) })
        : null,
    ).value ?? [];
  const name = alert ? alertName(alert.labels, alert.annotations) : groupLabels['alertname'];
  return (
    <li>
      <div class="subject">
        <a href={linkTo(['alerts'], { filter })}>
          <bdi>{name ?? 'Alerts'}</bdi>
        </a>
        <Labels labels={groupLabels} without={['alertname', 'intake_id']} />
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
        <Button icon="check" needs="silence" onClick={() => void withAlertsOf(row, acknowledge)}>
          Acknowledge
        </Button>{' '}
        <Button icon="up" needs="silence" onClick={() => void withAlertsOf(row, escalate)}>
          Escalate
        </Button>
      </span>
    </li>
  );
}

/**
 * Calls `action` with the open alerts of an escalation. The server is asked for these alerts, because the group's labels
 * could also match alerts of other routes.
 */
async function withAlertsOf(
  { escalation, group }: EscalationAnswer,
  action: (alerts: readonly string[]) => void,
): Promise<void> {
  try {
    const rows = await read<EscalationAnswer[]>(withQuery('tocsin/v1/escalations', { group }));
    const alerts = rows.flatMap((row) => (row.escalation === escalation && row.alerts) || []);
    if (alerts.length > 0) action(alerts);
    else showMessage('It has ended: somebody else was first, or its alerts are resolved or muted.');
  } catch (error) {
    showError(error);
  }
}
