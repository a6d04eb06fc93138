/** Lists the firing alerts of a team, with one row for each name and state. The alerts that page somebody come first. */

import { alertName } from '#base/lib/text/alert-names.ts';
import { nameInList, ownerKey } from '#base/lib/text/listed-alerts.ts';
import type { AlertDetails } from '#service/api/alert-details.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { Button } from '../../../components/button.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { acknowledge } from '../../../components/notifications/acknowledge.ts';
import { namesakesOf, narrowed, type Scope } from '../../../components/notifications/selection.ts';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { useData } from '../../../core/data.ts';
import { filterText } from '../../../core/filters.ts';
import { namesText } from '../../../core/names.ts';
import { linkTo } from '../../../core/router.ts';
import { alertsLink } from '../../definitions/list/definition.tsx';
import { useShowMore } from '../show-more.tsx';
import { Section } from './parts.tsx';

/** The most alerts that one request may name. */
const LISTED_MAX = 200;
const TOPICS = ['alerts', 'escalations', 'acks', 'silences', 'overrides', 'config'] as const;

/** With this many alerts of one name, the name counts as a flood. */
const FLOOD_MIN = 10;

type OpenAlert = AlertDetails & AlertAnswer;

/** Loads the first alerts of a team that satisfy the matchers in `filter`. A null filter loads nothing. */
function useAlerts(team: string, filter: readonly string[] | null) {
  const path =
    filter && resource('/alerts/details', { query: { team, filter, limit: `${LISTED_MAX}` } });
  const { problem, value } = useData(path, TOPICS);
  const details = (filter && value) ?? [];
  const fingerprint = details.map((each) => each.fingerprint);
  const query = { fingerprint, owners: true, standing: true };
  const answers = useData(details.length === 0 ? null : resource('/alerts', { query }), [
    'alerts',
    'silences',
  ]);
  const alerts = details.flatMap((each): OpenAlert[] => {
    const answer = answers.value?.find(({ fingerprint }) => fingerprint === each.fingerprint);
    return answer ? [{ ...answer, ...each }] : [];
  });
  const isLoading = value === null || (details.length > 0 && alerts.length === 0);
  return {
    alerts,
    isLoading,
    isCut: details.length >= LISTED_MAX,
    problem: problem ?? answers.problem,
  };
}

export function OpenAlerts({ team }: { readonly team: string }) {
  const { alerts, isCut, isLoading, problem } = useAlerts(team, []);
  // A flood can fill the first answer, so a second request asks for the alerts with other names.
  const withoutFloods = grouped(alerts, ({ labels }) => labels['alertname'] ?? '')
    .filter(([, group]) => group.length >= FLOOD_MIN)
    .map(([value]) => filterText({ name: 'alertname', operator: '!=', value }));
  const others = useAlerts(team, isCut ? withoutFloods : null);
  const all = grouped([...alerts, ...others.alerts], (each) => each.fingerprint)
    .map(([, [alert]]) => alert)
    .sort((a, b) => Number(isUrgent(b)) - Number(isUrgent(a)));
  const rows = grouped(all, (each) => `${nameOf(each)}\n${stateText(each)}`);
  const [shown, more] = useShowMore(rows, 5, 'row');
  const failure = problem ?? (isCut ? others.problem : null);
  // The list sorts again after the first click of a double click, so the second click would take another alert.
  const ackOnce = (group: readonly [OpenAlert, ...OpenAlert[]]) => (event: MouseEvent) =>
    event.detail < 2 &&
    acknowledge({ alerts: group.map((each) => each.fingerprint), scope: scopeOf(group, all) });
  return (
    <Section title={all.length === 0 || isCut ? 'Open alerts' : counted(all.length, 'open alert')}>
      {isLoading && failure === null ? <Loading /> : <Problem message={failure} />}
      {isCut && (
        <p>
          The team has at least {LISTED_MAX} open alerts, so this list may miss alerts that page
          somebody. <a href={linkTo(['alerts'])}>Show all alerts</a>
        </p>
      )}
      {!isLoading && all.length === 0 && <p>The team has no open alert.</p>}
      <ul class="lines">
        {shown.map(([key, group]) => {
          const alert = group[0];
          const count = group.length;
          const { acknowledgedBy, annotations, fingerprint, labels } = alert;
          const summary =
            count > 1
              ? `${isCut ? 'at least ' : ''}${count} alerts`
              : (annotations['summary'] ?? labels['instance']);
          const href =
            count > 1 ? alertsLink(labels['alertname'] ?? '') : linkTo(['alerts', fingerprint]);
          return (
            <li key={key}>
              <div class="subject">
                <a href={href}>
                  <bdi>{nameOf(alert)}</bdi>
                </a>
                {summary !== nameOf(alert) && <bdi>{summary}</bdi>}
                <bdi class={isUrgent(alert) ? 'bad' : 'soft'}>{stateText(alert)}</bdi>
              </div>
              {acknowledgedBy === null && (count === 1 || !isCut) && (
                <Button needs="silence" onClick={ackOnce(group)}>
                  Acknowledge{count > 1 && ` all ${count}`}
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

function grouped(alerts: readonly OpenAlert[], keyOf: (alert: OpenAlert) => string) {
  const groups = new Map<string, readonly [OpenAlert, ...OpenAlert[]]>();
  for (const each of alerts) groups.set(keyOf(each), [each, ...(groups.get(keyOf(each)) ?? [])]);
  return [...groups];
}

const nameOf = ({ annotations, labels }: OpenAlert) => alertName(labels, annotations) ?? 'Alert';

/**
 * Names a row of several alerts for the server, by the name and the owner of its alerts. Returns undefined if `all` has
 * unacknowledged alerts with that name in another row, or of another owner. The button then covers exactly the row.
 */
function scopeOf(
  row: readonly [OpenAlert, ...OpenAlert[]],
  all: readonly OpenAlert[],
): Scope | undefined {
  const [first] = row;
  const namesakes = all.filter(
    (each) => each.acknowledgedBy === null && nameOf(each) === nameOf(first),
  );
  const isWhole = namesakes.every(
    (each) => row.includes(each) && ownerKey(each) === ownerKey(first),
  );
  if (row.length === 1 || !isWhole) return undefined;
  return narrowed(namesakesOf(first, nameInList(first)), {
    name: '@acked',
    operator: '!~',
    value: 'true|held',
  });
}

function isUrgent({ acknowledgedBy, escalation, unstaffed }: AlertDetails): boolean {
  return acknowledgedBy === null && (unstaffed !== null || Boolean(escalation?.paging?.length));
}

function stateText({
  acknowledgedBy,
  escalation,
  failing,
  standing,
  status,
  unstaffed,
}: OpenAlert): string {
  const { notifying = [], paging = [] } = escalation ?? {};
  const failure = failing.length > 0 ? ', but a channel fails' : '';
  if (standing?.kind === 'held') return `held by ${acknowledgedBy}`;
  if (acknowledgedBy !== null) return `${acknowledgedBy} has it`;
  if (paging.length > 0) return `paging ${namesText(paging)}${failure}`;
  if (status.state === 'suppressed') return 'muted';
  if (unstaffed !== null) return 'nobody is on call for it';
  return notifying.length > 0
    ? `quiet messages to ${namesText(notifying)}${failure}`
    : 'not acknowledged';
}
