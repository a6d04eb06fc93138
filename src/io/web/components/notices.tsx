/** Placeholders for a view that has no rows to show: an error, an empty list, or a loading notice. */

import type { ComponentChildren } from 'preact';
import type { Outage } from '#service/api/common-schemas.ts';
import { counted } from '../core/counted.ts';
import { inPageZone } from '../core/time.ts';
import { Button } from './button.tsx';
import { Icon } from './icon.tsx';

interface ProblemProps {
  /** The error message. If it is null, nothing is rendered. */
  readonly message: string | null;
  readonly onRetry?: () => void;
}

export function Problem({ message, onRetry }: ProblemProps) {
  if (message === null) return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <span>{inPageZone(message)}</span>
      {onRetry && <Button onClick={onRetry}>Try again</Button>}
    </div>
  );
}

interface EmptyProps {
  readonly title: string;
  readonly children?: ComponentChildren;
}

export function Empty({ title, children }: EmptyProps) {
  return (
    <div class="empty">
      <h2>{title}</h2>
      {children}
    </div>
  );
}

/** With more outages than this, the list is collapsed at first. */
const OUTAGES_OPEN_MAX = 3;

/** Names Tocsin's own outages in a range, because they may hide alerts. */
export function Outages({ outages = [] }: { readonly outages: readonly Outage[] | undefined }) {
  if (outages.length === 0) return null;
  return (
    <details class="caveat tone-warn" open={outages.length <= OUTAGES_OPEN_MAX}>
      <summary>{counted(outages.length, 'outage')} of Tocsin may hide alerts</summary>
      {outages.map(({ text }) => (
        <p key={text}>{inPageZone(text)}.</p>
      ))}
    </details>
  );
}

export function Loading() {
  return (
    <p class="empty" role="status">
      Loading…
    </p>
  );
}

interface NotLoadedProps {
  readonly title: string;
  readonly problem: string | null;
}

/**
 * The placeholder for a view that has no data yet. If loading has failed, it shows the view's heading and the error.
 */
export function NotLoaded({ title, problem }: NotLoadedProps) {
  if (problem === null) return <Loading />;
  return (
    <div class="page">
      <h1>{title}</h1>
      <Problem message={problem} />
    </div>
  );
}
