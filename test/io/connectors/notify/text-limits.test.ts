/** Texts that are cut to the limit of a service. */

import { describe, expect, test } from 'vitest';
import { inBytes, inRunes } from '../../../../src/io/base/lib/text/truncate.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import {
  cutAsAlertmanager,
  cutMessage,
  cutText,
  inJsonBytes,
} from '../../../../src/io/connectors/notify/text-limits.ts';
import type { NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { alert, notification } from './notifications.ts';

function textsOf(alerts: readonly NotifiedAlert[]) {
  const delivery = { notification: notification({ alerts }), externalUrl: '' };
  return notificationTexts(delivery, { clock: patientClock, zones: timeZones });
}

const pods = (count: number): NotifiedAlert[] =>
  Array.from({ length: count }, (_, i) =>
    alert({ alertname: 'Crash', job: 'k8s', pod: `web-${i}`, uid: `uid-${i}-0123456789` }),
  );

const LONG = 'x'.repeat(5_000);

describe('a cut text', () => {
  test.each([inRunes, inBytes, inJsonBytes])(
    'fits every limit %o, in whole code points',
    (unit) => {
      const texts = textsOf([...pods(9), alert({ alertname: '👍<', pod: 'ü\n"' })]);
      const text = 'a👍<ü\n'.repeat(100);
      for (let max = 0; max < 400; max++) {
        for (const cut of [cutText, cutMessage]) {
          const limit = unit(max);
          const made = cut(texts, 'text', text, limit);
          expect(made.isWellFormed()).toBe(true);
          expect(limit.size(made)).toBeLessThanOrEqual(max);
          expect(limit.size(made)).toBeGreaterThan(max - 6);
        }
      }
    },
  );

  test.each([
    ['😀😀😀😀😀', inRunes(4), '😀😀😀…'],
    ['abcde', inBytes(5), 'abcde'],
    ['abcde', inBytes(4), 'a…'],
    ['世界世界', inBytes(7), '世…'],
    ['世界世界', inBytes(5), '…'],
  ])("%s has Alertmanager's ellipsis", (text, limit, cut) => {
    expect(cutText(textsOf(pods(1)), 'text', text, limit)).toBe(cut);
  });

  test('is noted, and one that fits is not', () => {
    const texts = textsOf(pods(1));
    expect(cutMessage(texts, 'text', '👍👍', inRunes(2))).toBe('👍👍');
    expect(cutText(texts, 'title', 'abcdef', inRunes(5))).toBe('abcd…');
    expect([...texts.adjustments]).toEqual(['title cut']);
  });
});

describe('a cut message', () => {
  const down = alert({ alertname: 'Down', job: 'k8s', node: 'n1' }, { resolved: true });
  const listOf = (alerts: readonly NotifiedAlert[], max: number) =>
    cutMessage(textsOf(alerts), 'text', LONG, inRunes(max)).split('…\n\n')[1]?.split('\n');

  test('ends with its alerts and the labels in which they differ', () => {
    expect(listOf([down, ...pods(2)], 500)).toEqual([
      'Message cut. It is about 3 alerts:',
      '- Crash (2): web-0 uid-0-0123456789, web-1 uid-1-0123456789',
      '- Down (1 resolved): n1',
    ]);
  });

  test('with little room has every name, one label, and the number of alerts left out', () => {
    expect(listOf([...pods(5_000), down], 150)).toEqual([
      'Message cut. It is about 5001 alerts:',
      '- Crash (5000): web-0, web-1, web-2',
      '- Down (1 resolved)',
      '- 4997 left out',
    ]);
  });

  test("has Alertmanager's bytes unless they lose an alert name", () => {
    const cut = (text: string) =>
      cutAsAlertmanager(textsOf([...pods(2), down]), 'text', text, inRunes(500));
    expect(cut(`Crash ${LONG}`)).toBe(`Crash ${'x'.repeat(493)}…`);
    expect(cut(`Crash ${LONG} Down`)).toContain('- Down (1 resolved)');
  });
});
