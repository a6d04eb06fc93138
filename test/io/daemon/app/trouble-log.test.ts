import { expect, test } from 'vitest';
import type { Trouble } from '../../../../src/io/base/ports/troubles.ts';
import { logTroubles } from '../../../../src/io/daemon/app/troubles/trouble-log.ts';
import { HandClock } from '../../../support/hand-clock.ts';

const WORDS = { since: 1_000, problem: 'P.', consequence: 'C.', remedy: 'R.' };

test('a trouble is logged when it begins, at growing intervals while it lasts, and when it ends', () => {
  // given
  const clock = new HandClock(0);
  const lines: string[] = [];
  const details: unknown[] = [];
  const at = (level: string) => (message: string, fields?: object) => {
    lines.push(`${Math.floor(clock.now() / 60_000)}m ${level} ${message}`);
    details.push(fields);
  };
  const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  let troubles: readonly Trouble[] = [{ kind: 'no-leader', ...WORDS }];
  const stop = logTroubles({ clock, logger, troubles: () => troubles });
  // when
  clock.advance(40 * 60_000);
  troubles = [{ kind: 'etcd-unreachable', ...WORDS }];
  clock.advance(5_000);
  stop();
  clock.advance(60 * 60_000);
  // then
  expect(lines).toEqual([
    ...[0, 1, 2, 4, 8, 16, 26, 36].map((minute) => `${minute}m error this node has no leader`),
    '40m info trouble ended',
    '40m warn etcd unreachable',
  ]);
  expect(details[0]).toEqual({ ...WORDS, trouble: 'no-leader', since: '1970-01-01T00:00:01.000Z' });
});
