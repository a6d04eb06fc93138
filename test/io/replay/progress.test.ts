/** The progress bar of the commands that read the log. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { Progress } from '../../../src/io/cli/history/replay-progress.ts';
import { Captured } from '../cli/recording.ts';

test('the time left is for the rest of the range, and is estimated again in each pass', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const screen = new Captured({ isTTY: true });
  const manifests = [
    { index: 100, at: 1_000 },
    { index: 900, at: 9_000 },
  ];
  const progress = new Progress(screen, { segments: [1], manifests }, { kind: 'time', at: 5_000 });

  for (const index of [200, 300, 200, 400, 600]) {
    vi.advanceTimersByTime(40_000);
    progress.at(index);
  }

  expect(screen.text.replaceAll('\u001b[K', '').split('\r').slice(1)).toEqual([
    '[..............................] entry 200',
    '[##########....................] entry 300, 1m20s left',
    '[..............................] entry 200',
    '[####################..........] entry 400, 20s left',
    '[##############################] entry 600',
  ]);
});
