/** The bar with the actions for the selected alerts. */

import { ownerText } from '#base/lib/text/listed-alerts.ts';
import { Button } from '../../../components/button.tsx';
import type { Row } from '../list/rows.ts';
import { ActionButtons } from './action-buttons.tsx';
import './selection.css';

interface SelectionProps {
  readonly rows: readonly Row[];
  readonly onClear: () => void;
}

export function Selection({ rows, onClear }: SelectionProps) {
  const owners = new Map<string, number>();
  for (const { alert } of rows) {
    const owner = ownerText(alert) || 'nobody';
    owners.set(owner, (owners.get(owner) ?? 0) + 1);
  }
  return (
    <div class="selection" role="status">
      <strong>{rows.length} selected</strong>
      {owners.size > 1 && (
        <bdi class="ink-warn">
          {[...owners].map(([owner, count]) => `${count} of ${owner}`).join(' · ')}
        </bdi>
      )}
      <ActionButtons rows={rows} />
      <Button kind="quiet" onClick={onClear}>
        Clear
      </Button>
    </div>
  );
}
