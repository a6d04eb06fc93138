/** The texts of a view without rows: an error, an empty list, or loading. */

import type { ComponentChildren } from 'preact';
import { Button } from './button.tsx';
import { Icon } from './icon.tsx';

interface ProblemProps {
  /** A sentence; nothing is shown without one. */
  readonly message: string | null;
  readonly onRetry?: () => void;
}

export function Problem({ message, onRetry }: ProblemProps) {
  if (message === null) return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <span>{message}</span>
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

export function Loading() {
  return (
    <p class="empty" role="status">
      Loading…
    </p>
  );
}

interface UnreadProps {
  readonly title: string;
  readonly problem: string | null;
}

/** A view before its first answer. One that cannot be read still has its heading. */
export function Unread({ title, problem }: UnreadProps) {
  if (problem === null) return <Loading />;
  return (
    <div class="page">
      <h1>{title}</h1>
      <Problem message={problem} />
    </div>
  );
}
