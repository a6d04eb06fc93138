/** The progress bar of the commands that read the log. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { Progress } from '../../../src/io/cli/history/replay-progress.ts';
import { barOn } from '../../../src/io/cli/shared/progress-bar.ts';
import { Output } from '../../../src/io/cli/shared/render-output.ts';
import { inSlices } from '../../../src/io/replay/recording/checkpoints.ts';
import { Captured } from '../cli/recording.ts';

function openScreen(): Captured {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  return new Captured({ isTTY: true });
}

/** Reports each index ten seconds after the index before it, and returns the last bar. */
function lastBar(recording, to, indexes: readonly number[]): string {
  const screen = openScreen();
  const progress = new Progress(screen, { segments: [1], manifests: [], ...recording }, to);
  for (const index of indexes) {
    vi.advanceTimersByTime(10_000);
    progress.at(index);
  }
  return screen.text.replaceAll('\u001b[K', '').split('\r').at(-1);
}

test('the time left is for the rest of the range, and is estimated again in each pass', () => {
  const screen = openScreen();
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
    expect.stringMatching(/^\[\.*<=>\.*\] entry 600$/),
  ]);
});

const HALF = '[###############...............]';
const journal = { files: [{ base: { index: 0, at: 0 }, reach: { index: 1_000, at: 10_000 } }] };
const manifests = [{ index: 100, at: 1_000 }];

test.for([
  ['the journal', { journal, manifests }],
  ['the applied index of a node', { lastIndex: 1_000, manifests }],
])('a log that ends long after its last snapshot is measured by %s', ([, recording]) => {
  expect(lastBar(recording, null, [0, 500])).toBe(`${HALF} entry 500, 10s left`);
});

test('a range that ends after the last snapshot is measured by the journal', () => {
  expect(lastBar({ journal, manifests }, { kind: 'time', at: 5_500 }, [50, 300])).toContain(HALF);
});

test('the step back at the start of each file of the journal begins no new pass', () => {
  expect(lastBar({ journal }, null, [0, 301, 300, 500])).toContain(HALF);
});

test('the time left follows a slow fold after a quick read of the journal', () => {
  expect(lastBar({ journal }, null, [0, 900, 910, 920])).toMatch(/, 1m20s left$/);
});

test('quick work shows no bar, and long work without steps shows its time', async () => {
  const screen = openScreen();
  const bar = barOn(screen);

  await bar.during(async () => {
    vi.advanceTimersByTime(900);
    bar.show(() => ({ text: 'early' }));
  });
  expect(screen.text).toBe('');

  await bar.during(async () => void vi.advanceTimersByTime(5_000));
  expect(screen.text).toContain('] 5s so far');
  expect(screen.text.endsWith('\r\u001b[K')).toBe(true);
});

test('the bar fits a narrow terminal, and overwrites no output', async () => {
  const screen = Object.assign(openScreen(), { columns: 36 });
  const bar = barOn(screen);
  const out = new Output(screen);

  for (const text of ['half a ', 'row\n', 'last row\n']) {
    vi.advanceTimersByTime(2_000);
    bar.show(() => ({ done: 0.5, text: 'a long text' }));
    await out.text(text);
  }

  const flash = `\r${HALF} a \u001b[K\r\u001b[K`;
  expect(screen.text).toBe(`${flash}half a row\n${flash}last row\n`);
});

test('a long run of events has checkpoints, and is read no further than its reader', async () => {
  let made = 0;
  let checkpoints = 0;
  function* events() {
    while (made < 2_345) yield ++made;
  }
  const checkpoint = (): undefined => {
    checkpoints++;
  };
  const seen: number[] = [];

  for await (const slice of inSlices(events(), checkpoint))
    for (const event of slice) seen.push(event === made ? event : NaN);

  expect(seen).toEqual(Array.from({ length: 2_345 }, (_, i) => i + 1));
  expect(checkpoints).toBeGreaterThan(3);
});
