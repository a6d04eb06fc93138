/** The log reports readings that are missing in it. */

import { expect, test } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import type { Proposed } from '../../../../src/io/base/ports/ingest.ts';
import { reportLosses } from '../../../../src/io/daemon/app/loss-reports.ts';
import { HandClock } from '../../../support/hand-clock.ts';

function world() {
  const clock = new HandClock(1_767_571_200_000);
  const dropped: Record<string, number> = { 'queue-full': 5, late: 0 };
  const reports: Command[] = [];
  const answers: Proposed[] = [];
  const node = {
    propose: async (commands: readonly Command[]): Promise<Proposed> => {
      reports.push(...commands);
      return answers.shift() ?? { ok: true, index: 2, at: 0 };
    },
  };
  const end = reportLosses('n1', { clock, node, dropped: () => dropped });
  const minute = async (): Promise<void> => {
    clock.advance(60_000);
    await new Promise(setImmediate);
  };
  return { answers, dropped, end, minute, reports };
}

const lost = (withinMs: number, reason: string, count: number) => ({
  kind: 'lost',
  node: 'n1',
  withinMs,
  losses: [{ reason, count }],
});

test('once a minute at most, and only if there were any', async () => {
  const { answers, dropped, end, minute, reports } = world();
  await minute();
  expect(reports).toEqual([]);
  dropped['late'] = 7;
  await minute();
  dropped['queue-full'] = 6;
  // There is no leader: the next report includes this one.
  answers.push({ ok: false, code: 'no-leader', message: 'nobody leads' } as unknown as Proposed);
  await minute();
  dropped['queue-full'] = 8;
  await minute();
  expect(reports).toEqual([
    lost(60_000, 'late', 7),
    lost(60_000, 'queue-full', 1),
    lost(120_000, 'queue-full', 3),
  ]);
  end();
  dropped['late'] = 9;
  await minute();
  expect(reports).toHaveLength(3);
});
