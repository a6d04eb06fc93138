/** The button that silences an alert or a group in two taps: first this button, then a duration in the dialog that it opens. */

import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { pastPoint } from '../../../core/past.ts';
import type { Row } from '../list/rows.ts';

interface SilenceButtonProps {
  readonly rows: readonly Row[];
  /** Whether to show only the icon, as in a row of the list. */
  readonly isSmall?: boolean;
}

const chosen = signal<SilenceButtonProps['rows'] | null>(null);

const onClose = (): void => {
  chosen.value = null;
};

export function SilenceButton({ rows, isSmall = false }: SilenceButtonProps) {
  if (pastPoint !== null) return null;
  return (
    <Button
      icon="silences"
      needs="silence"
      {...(isSmall
        ? { name: rows.length === 1 ? 'Silence' : `Silence ${rows.length} alerts` }
        : { children: 'Silence' })}
      onClick={() => (chosen.value = rows)}
    />
  );
}

/**
 * Returns the props of the quick-silence dialog while it is open, and otherwise null. The dialog is not rendered inside
 * a row, because the row may scroll out of view and be unmounted.
 */
export function useSilenced() {
  useEffect(() => onClose, []);
  return chosen.value && { rows: chosen.value, onClose };
}
