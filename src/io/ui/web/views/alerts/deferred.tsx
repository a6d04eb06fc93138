/** The warning about deferred alerts, which would fire if there were capacity for them. */

import { Icon } from '../../components/icon.tsx';
import { counted } from '../../core/counted.ts';
import { applied } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { linkTo } from '../../core/router.ts';

export function Deferred() {
  const count = pastPoint === null ? (applied.value?.deferred ?? 0) : 0;
  if (count === 0) return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <span>
        {counted(count, 'alert is', 'alerts are')} deferred for lack of room, so nobody is notified.{' '}
        <a href={linkTo(['alerts'], { filter: '{@state="deferred"}' })}>Show all that wait</a>
      </span>
    </div>
  );
}
