/** The button that closes the alerts of intakes among some rows. It opens a dialog, because a close cannot be undone. */

import { Button } from '../../../components/button.tsx';
import { counted } from '../../../core/counted.ts';
import { closing } from '../../../core/dialogs.ts';
import { pastPoint } from '../../../core/past.ts';
import { canClose, type Row } from '../list/rows.ts';

interface CloseButtonProps {
  readonly rows: readonly Row[];
  /** Whether the button shows only the word `Close`, as in a row of the list. */
  readonly isShort?: boolean;
}

export function CloseButton({ isShort, rows }: CloseButtonProps) {
  const alerts = rows.filter(canClose).map(({ alert }) => alert);
  if (pastPoint !== null || alerts.length === 0) return null;
  const name = rows.length === 1 ? 'Close alert' : `Close ${counted(alerts.length, 'alert')}`;
  return (
    <span class="closer">
      <Button
        name={name}
        needs="silence"
        {...(isShort ? { children: 'Close' } : { icon: 'cross', children: name })}
        onClick={() => (closing.value = alerts)}
      />
    </span>
  );
}
