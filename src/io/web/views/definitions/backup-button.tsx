/** The button that adds the key `backs_up` to a schedule, beside the warning that somebody is their own backup. */

import type { BackupOffer } from '#service/api/schedules.ts';
import { Button } from '../../components/button.tsx';
import { showMessage } from '../../components/messages.tsx';
import { showError } from '../../components/show-error.ts';
import { readItem, writeItem } from './editor/requests.ts';

/** Saves the key. Rejects for a schedule of the file, and says what to write there. */
export async function saveBackupKey({ backsUp, schedule }: BackupOffer): Promise<void> {
  const item = await readItem('schedules', schedule);
  if (item === null) throw new Error(`There is no schedule ${schedule} any more.`);
  if (item.owner === 'file')
    throw new Error(
      `In the configuration file, add "backs_up: ${backsUp}" to the schedule ${schedule}, and reload.`,
    );
  await writeItem('schedules', schedule, { ...item.definition, backs_up: backsUp }, item);
  showMessage(`From now on, ${schedule} passes over whoever is on call in ${backsUp}.`);
}

interface BackupButtonProps {
  readonly offer: BackupOffer;
  readonly onAdded: () => void;
  /** Adds the key. By default, it is saved at once. */
  readonly add?: (offer: BackupOffer) => Promise<void> | void;
}

export function BackupButton({ add = saveBackupKey, offer, onAdded }: BackupButtonProps) {
  return (
    <Button
      needs="define"
      onClick={() => void Promise.resolve(add(offer)).then(onAdded, showError)}
    >
      Make the next person the backup
    </Button>
  );
}
