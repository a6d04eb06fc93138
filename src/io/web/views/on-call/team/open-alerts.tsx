/** Lists the firing alerts of a team. The alerts that page somebody come first. */

import type { AlertDetails } from '../../../../service/api/alert-details.ts';
import type { AlertAnswer } from '../../../../service/api/alertmanager.ts';
import { Button } from '../../../components/button.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { acknowledge } from '../../../components/notifications/acknowledge.ts';
import { alertName } from '../../../components/notifications/alert-names.ts';
import { withQuery } from '../../../core/address.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { namesText } from '../../definitions/sentences.ts';
import { useShowMore } from '../show-more.tsx';
import { Section } from './parts.tsx';

/** The most alerts that one request may name. */
const LISTED_MAX = 200;
const TOPICS = ['alerts', 'escalations', 'acks', 'silences', 'overrides', 'config'] as const;

export function OpenAlerts({ team }: { readonly team: string }) {
  const path = withQuery('tocsin/v1/alerts/details', { team, limit: `${LISTED_MAX}` });
  const { problem, value } = useData<readonly AlertDetails[]>(path, TOPICS);
  const all = (value ?? []).toSorted((a, b) => Number(isUrgent(b)) - Number(isUrgent(a)));
  const [shown, more] = useShowMore(all.slice(0, LISTED_MAX), 5, 'alert');
  const query = { fingerprint: shown.map((each) => each.fingerprint) };
  const alerts = useData<readonly AlertAnswer[]>(
    shown.length === 0 ? null : withQuery('tocsin/v1/alerts', query),
    ['silences'],
  );
  const isCut = all.length >= LISTED_MAX;
  const isLoading = value === null || (shown.length > 0 && alerts.value === null);
  const failure = problem ?? alerts.problem;
  // The list sorts again after the first click of a double click, so the second click would take another alert.
  const ackOnce = (fingerprint: string) => (event: MouseEvent) =>
    event.detail < 2 && acknowledge([fingerprint]);
  return (
    <Section title={all.length === 0 || isCut ? 'Open alerts' : counted(all.length, 'open alert')}>
      {isLoading && failure === null ? <Loading /> : <Problem message={failure} />}
      {isCut && (
        <p>
          This list stops at {LISTED_MAX} alerts, and may miss alerts that page somebody.{' '}
          <a href={linkTo(['alerts'])}>Show all alerts</a>
        </p>
      )}
      {value?.length === 0 && <p>The team has no open alert.</p>}
      <ul class="lines">
        {shown.map((details) => {
          const { acknowledgedBy, fingerprint } = details;
          const alert = alerts.value?.find((each) => each.fingerprint === fingerprint);
          if (alert === undefined) return null;
          const name = alertName(alert.labels, alert.annotations) ?? 'Alert';
          const summary = alert.annotations['summary'] ?? alert.labels['instance'];
          return (
            <li key={fingerprint}>
              <div class="subject">
                <a href={linkTo(['alerts', fingerprint])}>
                  <bdi>{name}</bdi>
                </a>
                {summary !== name && <bdi>{summary}</bdi>}
                <bdi class={isUrgent(details) ? 'bad' : 'soft'}>{stateText(details, alert)}</bdi>
              </div>
              {acknowledgedBy === null && (
                <Button needs="silence" onClick={ackOnce(fingerprint)}>
                  Acknowledge
                </Button>
              )}
            </li>
          );
        })}
      </ul>
      {more}
    </Section>
  );
}

function isUrgent({ acknowledgedBy, escalation, unstaffed }: AlertDetails): boolean {
  return acknowledgedBy === null && (unstaffed !== null || Boolean(escalation?.paging?.length));
}

function stateText(
  { acknowledgedBy, escalation, failing, unstaffed }: AlertDetails,
  { status }: AlertAnswer,
): string {
  const { notifying = [], paging = [] } = escalation ?? {};
  const failure = failing.length > 0 ? ', but a channel fails' : '';
  if (acknowledgedBy !== null) return `${acknowledgedBy} has it`;
  if (paging.length > 0) return `paging ${namesText(paging)}${failure}`;
  if (status.state === 'suppressed') return 'muted';
  if (unstaffed !== null) return 'nobody is on call for it';
  return notifying.length > 0
    ? `quiet messages to ${namesText(notifying)}${failure}`
    : 'not acknowledged';
}
