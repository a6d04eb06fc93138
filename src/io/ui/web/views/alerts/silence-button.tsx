/** Silences one alert in two taps: this button, then a duration. */

import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { asked } from '../../core/past.ts';

interface SilenceButtonProps {
  readonly labels: Readonly<Record<string, string>>;
  /** Only the icon, for a row. */
  readonly isSmall?: boolean;
}

const chosen = signal<SilenceButtonProps['labels'] | null>(null);

const onClose = (): void => {
  chosen.value = null;
};

export function SilenceButton({ labels, isSmall = false }: SilenceButtonProps) {
  if (asked !== null) return null;
  return (
    <Button
      icon="silences"
      needs="silence"
      {...(isSmall ? { name: 'Silence' } : { children: 'Silence' })}
      onClick={() => (chosen.value = labels)}
    />
  );
}

/** The properties of the dialog, while it is open. It is not part of a row, which may move out of sight. */
export function useSilenced() {
  useEffect(() => onClose, []);
  return chosen.value && { labels: chosen.value, onClose };
}
