/**
 * Shows the origin of an alert, such as a check, a heartbeat, an intake or a Prometheus rule, and the values that made it fire.
 */

import { hasUnitOfReadings, linesOf } from '#base/lib/graph/thresholds.ts';
import type { ExplainedAlert, PendingAlert } from '#service/api/notifications.ts';
import { Evaluation, Value } from '../../../components/checks/evaluation.tsx';
import { Fires } from '../../../components/checks/fires.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Time } from '../../../components/time/time.tsx';
import { resource } from '../../../core/api.ts';
import { watchedLink } from '../../../core/attention.ts';
import { useData } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { linkTo } from '../../../core/router.ts';
import { inPageZone } from '../../../core/time.ts';
import { Readings } from './readings.tsx';

export type Origin = NonNullable<ExplainedAlert['origin']> | PendingAlert;

/** Renders the origin as entries of the alert's definition list. */
export function OriginFacts({ origin }: { readonly origin: Origin }) {
  const { check, evaluation, kind = 'check' } = origin;
  if (kind === 'sender' || kind === 'schedule' || kind === 'trouble') {
    return <Fact name={kind}>{'state' in origin ? check : origin.text}</Fact>;
  }
  const noun = kind === 'expression' ? 'check' : kind;
  const name = evaluation?.name ?? origin.series;
  const instance = name === '' ? {} : { q: name, open: name };
  return (
    <>
      <Fact name={noun}>
        <a
          href={
            noun === 'check' ? linkTo(['checks', check], instance) : watchedLink(`${noun}s`, check)
          }
        >
          <bdi>{check}</bdi>
        </a>
      </Fact>
      {kind === 'heartbeat' && pastPoint === null && <LastPing name={check} />}
      {kind === 'intake' && !('state' in origin) && origin.text !== undefined && (
        <Fact name="state">
          <bdi>{inPageZone(origin.text)}.</bdi>
        </Fact>
      )}
      {kind === 'rule' && !('state' in origin) && origin.text !== undefined && (
        <Fact name="result">{origin.text}</Fact>
      )}
      {hasValue(origin) && (
        <Fact name="value">
          <Value of={(evaluation ?? origin).value} />
        </Fact>
      )}
    </>
  );
}

/** Returns whether the alert has a value worth showing. An alert of an intake, or about missing readings or pings, has none. */
function hasValue(origin: Origin): boolean {
  if (origin.evaluation !== undefined) return linesOf(origin.evaluation.levels).length > 0;
  if (origin.kind === 'heartbeat' || origin.kind === 'intake') return false;
  const { limits } = origin;
  return limits === undefined || linesOf([{ severity: null, limits }]).length > 0;
}

function LastPing({ name }: { readonly name: string }) {
  const { value } = useData(resource('/heartbeats/{name}', { name }), ['alerts']);
  if (value === null) return null;
  const { lastPingAt } = value.status;
  return <Fact name="last ping">{lastPingAt === null ? 'never' : <Time at={lastPingAt} />}</Fact>;
}

interface OriginValuesProps {
  readonly origin: Origin;
  readonly fingerprint: string;
  /** When the alert began, in epoch milliseconds. */
  readonly since: number;
}

export function OriginValues({ fingerprint, origin, since }: OriginValuesProps) {
  const { evaluation, series } = origin;
  const own = [{ severity: null, limits: origin.limits ?? null }];
  const levels =
    evaluation === undefined ? own : hasUnitOfReadings(evaluation) ? evaluation.levels : [];
  return (
    <>
      {evaluation !== undefined && (
        <section class="values" aria-label="Values">
          <Evaluation evaluation={evaluation} shown={fingerprint} />
        </section>
      )}
      {series !== '' && <Readings series={series} lines={linesOf(levels)} since={since} />}
    </>
  );
}

/** Explains why nobody is notified of a pending or deferred alert. */
export function Waiting({ firesAt, kind, limit, state }: PendingAlert) {
  if (state === 'deferred') {
    return (
      <p>
        <strong>Deferred:</strong> {limit} leaves no capacity for its alert, so nobody is notified.
      </p>
    );
  }
  return (
    <p>
      <strong>Pending:</strong> nobody is notified yet. It{' '}
      {firesAt === null ? (
        'fires if further readings are in breach.'
      ) : (
        <>
          <Fires at={firesAt} due="is about to fire" />, if{' '}
          {kind === 'rule' ? 'its query still returns it' : 'the breach lasts'}.
        </>
      )}
    </p>
  );
}
