/**
 * The preview of a draft check: a plot of its values, a choice of the time range, and the alerts that the draft would
 * have fired.
 */

import { keepsUnit } from '#base/lib/graph/thresholds.ts';
import { capitalized } from '#base/lib/text/capitalized.ts';
import type { Preview as PreviewAnswer } from '#service/api/preview.ts';
import { Button } from '../../../components/button.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Mark } from '../../../components/mark.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { messageOf } from '../../../core/data.ts';
import { inPageZone, spanText } from '../../../core/time.ts';
import { ServerWarnings } from '../warnings/warnings.tsx';
import { warningsIn } from '../warnings/words.ts';
import { isMap, type Definition } from '../words.ts';
import { CHECK_FORM } from './check-form.ts';
import { boundsOf, fieldText, inputsOf, withBound, type Extent } from './draft.ts';
import type { Form } from './fields.tsx';
import { extentOf, type Recorded } from './recorded.ts';
import { problemsOfRefusal } from './requests.ts';
import { ThresholdPlot } from './threshold-plot.tsx';

interface PreviewProps {
  readonly form: Form;
  readonly recorded: Recorded;
  /** Whether the server rejected the draft, and a field of the form already shows the reason. */
  readonly isRefused: boolean;
  readonly hours: number;
  readonly onHours: (hours: number) => void;
  readonly onRefresh: () => void;
}

const RANGES = [
  ['1h', 1],
  ['6h', 6],
  ['24h', 24],
  ['7d', 168],
] as const;
const LISTED_MAX = 20;

/** Returns whether the thresholds have the same unit as the readings, so that the plot can show them. */
export function hasUnitOfReadings(check: Definition): boolean {
  return inputsOf(check).length === 1 && keepsUnit(fieldText(check['value']) || 'series');
}

export function Preview({ form, hours, isRefused, onHours, onRefresh, recorded }: PreviewProps) {
  const { isComputed, matched, plotted, preview, readings } = recorded;
  const plot = preview.value?.plot;
  const count = (matched.value ?? []).reduce((sum, each) => sum + (each?.count ?? 0), 0);
  const total = isComputed ? (plot?.instances ?? 0) : count;
  const bounds = boundsOf(form.check);
  const isDraggable = isComputed || hasUnitOfReadings(form.check);
  const fired = (preview.value?.alerts ?? []).map(({ endsAt, startsAt }): Extent => [
    Date.parse(startsAt),
    Date.parse(endsAt ?? preview.value?.to ?? startsAt),
  ]);
  const error = matched.error ?? readings.error ?? (isRefused ? null : preview.error);
  const warnings = warningsIn(preview.value);
  const hasPlot = extentOf(plotted) !== null;
  return (
    <section class="trial" aria-label="Preview">
      <div class="bar">
        <p
          class={preview.isBusy ? 'outcome old' : 'outcome'}
          role="status"
          aria-busy={preview.isBusy}
        >
          {preview.value !== null && count > 0 ? (
            <Outcome {...preview.value} />
          ) : (
            <span class="soft">
              {preview.isBusy
                ? 'Computing the preview…'
                : isRefused
                  ? 'No preview until the marked field is corrected'
                  : 'Preview'}
            </span>
          )}
        </p>
        <div class="choice end" role="group" aria-label="Range of the preview">
          {RANGES.map(([title, each]) => (
            <button
              key={title}
              type="button"
              aria-pressed={each === hours}
              onClick={() => onHours(each)}
            >
              {title}
            </button>
          ))}
        </div>
        <Button kind="quiet" icon="refresh" name="Read the newest readings" onClick={onRefresh} />
      </div>
      {hasPlot ? (
        <ThresholdPlot
          readings={plotted}
          bounds={isDraggable ? bounds : []}
          fired={fired}
          firedLines={plot?.fired ?? []}
          isFiredOld={preview.isBusy}
          onMove={(bound, value) => form.change((check) => withBound(check, bound, value))}
        />
      ) : (
        <p class="no-plot soft">
          {matched.isBusy || readings.isBusy || (isComputed && preview.isBusy)
            ? 'Loading…'
            : count === 0
              ? 'Pick a series to see its readings, and when this check would have fired.'
              : isComputed
                ? 'The check has no value in this range.'
                : 'The log has no reading of this range.'}
        </p>
      )}
      <Problem
        message={error ? (problemsOfRefusal(error)[0]?.text ?? messageOf(error)) : null}
        onRetry={onRefresh}
      />
      <ServerWarnings form={CHECK_FORM} warnings={warnings.filter(({ path }) => path !== '')} />
      {warnings
        .filter(({ path }) => path === '')
        .map(({ detail }) => (
          <p key={detail} class={preview.value?.truncated ? 'notice tone-warn' : 'soft small'}>
            {warningText(detail)}
          </p>
        ))}
      {hasPlot && isComputed && (
        <p class="soft small">
          The plot shows the value that the check compares:{' '}
          <code>{fieldText(form.check['value']) || inputsOf(form.check)[0]?.[0]}</code>
        </p>
      )}
      {hasPlot && total > plotted.length && (
        <p class="soft small">
          The plot shows {plotted.length} of {total.toLocaleString('en')}{' '}
          {isComputed && isMap(form.check['series']) ? 'instances' : 'series'}
          {fired.length > 0 && ', beginning with the lines that would have fired'}. The preview
          evaluates all of them.
        </p>
      )}
      {hasPlot && !isDraggable && bounds.length > 0 && (
        <p class="soft small">
          These are the readings. The computed value appears with the preview.
        </p>
      )}
      {preview.value !== null && fired.length > 0 && <Alerts {...preview.value} />}
    </section>
  );
}

function warningText(warning: string): string {
  const text = inPageZone(warning);
  return `${capitalized(text)}.`;
}

function Outcome({ alerts, notifications }: PreviewAnswer) {
  if (alerts.length === 0) {
    return (
      <Mark tone="good" icon="check">
        Would not have fired
      </Mark>
    );
  }
  const notified = Object.entries(notifications).filter(([, count]) => count > 0);
  const times = (count: number): string => (count === 1 ? 'once' : counted(count, 'time'));
  return (
    <>
      <Mark tone="bad" icon="firing">{`Would have fired ${times(alerts.length)}`}</Mark>{' '}
      <span>
        and notified {notified.length === 0 && 'nobody'}
        {notified.map(([receiver, count], i) => (
          <span key={receiver}>
            {i > 0 && ', '}
            <strong>
              <bdi>{receiver}</bdi>
            </strong>{' '}
            {times(count)}
          </span>
        ))}
      </span>
    </>
  );
}

function Alerts({ alerts }: PreviewAnswer) {
  const newest = alerts.toSorted((a, b) => Date.parse(b.startsAt) - Date.parse(a.startsAt));
  return (
    <details>
      <summary>
        {alerts.length > LISTED_MAX
          ? `The last ${LISTED_MAX} alerts that would have fired`
          : 'The alerts that would have fired'}
      </summary>
      <ol class="would-fire">
        {newest.slice(0, LISTED_MAX).map(({ endsAt, labels, startsAt }, i) => (
          <li key={i}>
            <Time at={startsAt} as="second" />
            <span class="soft">
              {endsAt === null
                ? 'to the end'
                : `for ${spanText(Date.parse(endsAt) - Date.parse(startsAt))}`}
            </span>
            <Labels labels={labels} without={['alertname']} />
          </li>
        ))}
      </ol>
    </details>
  );
}
