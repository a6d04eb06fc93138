/** The button that acknowledges the listed alerts that page the user. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { acknowledge } from '../../../components/notifications/acknowledge.ts';
import { missingScopeMessage } from '../../../core/access.ts';
import { counted } from '../../../core/counted.ts';
import { pastPoint } from '../../../core/past.ts';
import type { Needs } from '../list/needs.ts';
import type { Row } from '../list/rows.ts';

/** The button takes a new alert only after this time. Otherwise it would take an alert that arrives just before the press. */
const SEEN_AFTER_MS = 2_000;

interface AckMineProps extends Pick<Needs, 'pagingUser'> {
  /** The rows that the filters leave. */
  readonly rows: readonly Row[];
  readonly kind: 'plain' | 'primary';
}

/** The alerts of the first render count as seen. So keep this mounted while no alert pages the user. */
export function AckMine({ kind, pagingUser, rows }: AckMineProps) {
  // Each key of a search changes `rows`, so they are scanned only while an alert pages the user.
  const listed = useMemo(
    () =>
      (pagingUser.size === 0 ? [] : rows)
        .filter(({ alert, standing }) => standing === 'open' && pagingUser.has(alert.fingerprint))
        .map(({ alert }) => alert.fingerprint),
    [rows, pagingUser],
  );
  const [seen, setSeen] = useState(() => new Set(listed));
  // A later change does not cancel the timer, because the list changes all the time during a storm.
  useEffect(() => void setTimeout(() => setSeen(new Set(listed)), SEEN_AFTER_MS), [listed]);
  const alerts = listed.filter((each) => seen.has(each));
  if (alerts.length === 0 || pastPoint !== null || missingScopeMessage('silence')) return null;
  return (
    <Button
      kind={kind}
      icon="check"
      onClick={({ detail }) => detail < 2 && acknowledge({ alerts })}
    >
      Acknowledge {counted(alerts.length, 'alert')} paging you
    </Button>
  );
}
