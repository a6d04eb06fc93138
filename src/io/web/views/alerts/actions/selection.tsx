/** The bar with the actions for the selected alerts. */

import { Button, ButtonLink } from '../../../components/button.tsx';
import { ownerText } from '../../../components/notifications/alert-owners.ts';
import { escalate } from '../../../components/notifications/escalate.ts';
import { pastPoint } from '../../../core/past.ts';
import type { Row } from '../list/rows.ts';
import { AckButtons } from './ack-buttons.tsx';
import { CloseButton } from './close-button.tsx';
import { NoteButtons } from './note-buttons.tsx';
import './selection.css';
import { silenceLink } from './silence-link.ts';

interface SelectionProps {
  readonly rows: readonly Row[];
  readonly onClear: () => void;
}

export function Selection({ rows, onClear }: SelectionProps) {
  const held = rows.flatMap(({ ack }) => (ack?.held ? ack.fingerprint : []));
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
      <AckButtons rows={rows} />
      {held.length > 0 && pastPoint === null && (
        <Button icon="up" needs="silence" onClick={() => escalate(held)}>
          Escalate {held.length} held
        </Button>
      )}
      <ButtonLink
        icon="silences"
        needs="silence"
        href={silenceLink(rows.map(({ alert }) => alert))}
      >
        Silence
      </ButtonLink>
      <NoteButtons rows={rows} />
      <CloseButton rows={rows} />
      <Button kind="quiet" onClick={onClear}>
        Clear
      </Button>
    </div>
  );
}
