/** Opens the history for a tool that can answer from the journal, and so also accepts a backup file. */

import path from 'node:path';
import { timeText } from '#base/lib/time/time-text.ts';
import { headOf } from '#base/ports/snapshots.ts';
import { isBackup } from '#storage/disk/backup-format.ts';
import { openBackup } from './backup.ts';
import { BelievedClock } from './believed-clock.ts';
import { openRecording, shadowNotes, type OpenedRecording } from './recording.ts';

/** Like `openRecording`, but `given` may also be a backup. Its recording has an empty log that begins after its state. */
export async function openRecordingOrBackup(given: string): Promise<OpenedRecording> {
  if (!(await isBackup(given))) return openRecording(given);
  const file = path.resolve(given);
  const opened = await openBackup(file);
  if (!opened.ok) return { ...opened, code: opened.code === 'damaged' ? 'corrupt' : 'refused' };
  const { journal, manifest, snapshots } = opened;
  const { at, clusterId, index } = manifest;
  const hasJournal = journal.files.length + journal.damaged.length > 0;
  const onlyState = `note: this backup has no journal, only the state at ${timeText(at)} (hint: tocsin snapshot show ${given})`;
  return {
    ok: true,
    recording: {
      logFolder: file,
      directories: [],
      lastIndex: Infinity,
      clock: new BelievedClock(),
      unrecorded: [],
      journal,
      async *read() {},
      load: () => Promise.resolve(null),
      selectSeries: () => () => Promise.resolve(null),
      commitIndex: () => Promise.resolve(index),
      healed: new Set(),
      clusterId,
      segments: [index + 1],
      manifests: [headOf(manifest)],
      snapshots,
      problems: [],
      exportedFrom: null,
      exportedLeader: null,
      remarks: [],
      notes: [...(hasJournal ? [] : [onlyState]), ...shadowNotes(clusterId)],
      close: () => snapshots.close(),
    },
  };
}
