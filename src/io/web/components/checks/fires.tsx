/** The countdown of a pending alert. */

import { now } from '../../core/time.ts';
import { Time } from '../time/time.tsx';

/** Renders a countdown to the time when a pending alert fires. */
export function Fires({
  at,
  due = 'about to fire',
}: {
  readonly at: string | null;
  readonly due?: string;
}) {
  if (at === null) return <>fires if the breach lasts</>;
  if (Date.parse(at) < now.value + 1_000) return <>{due}</>;
  return (
    <>
      fires <Time at={at} />
    </>
  );
}
