/** What is stripped from a phone number does not change whom it reaches. */

import { expect, test } from 'vitest';
import { lengthProblem, pastedNumber } from '../../../../src/io/base/lib/text/pasted-number.ts';
import { phoneNumber } from '../../../../src/projections/fold/alerting/reload/phone-number.ts';

test.each([
  ['+44 (0)7700 900124', '+447700900124'],
  ['+44(0) 7700-900124', '+447700900124'],
  ['(+44) 07700 900124', '+447700900124'],
  ['+44 (020) 7946 0000', '+442079460000'],
  ['+353 (0)20 910 0000', '+353209100000'],
  ['+49 (0)30 23125-0', '+4930231250'],
  ['+36 (06) 1 555 0100', '+3615550100'],
  ['+7 (8) 495 555 0100', '+74955550100'],
  ['+1 (500) 555.0100', '+15005550100'],
  ['+46 (8) 465 004 00', '+46846500400'],
  ['+420 200 000 000', '+420200000000'],
  ['+39 06 5550 0100', '+390655500100'],
  ['+39 (0)6 5550 0100', '+390655500100'],
  ['+378 (0549) 555010', '+3780549555010'],
  ['+225 07 55 50 01 00', '+2250755500100'],
  ['+1 500 555 0100 (12)', null],
  ['+1 500 555 0100 x12', null],
  ['07700 900124', null],
  ['+0 44 7700', null],
])('%s is %s', (written, number) => {
  expect([phoneNumber(written), pastedNumber(written)]).toEqual([number, number]);
});

test.each([
  ['\u202d+1 (500) 555-0123\u202c', '+15005550123'],
  ['\u200e+1\u00a0500\u2011555\u20130123\u200b', '+15005550123'],
  ['＋１（５００）５５５－０１２３', '+15005550123'],
  ['+١ ٥٠٠ ٥٥٥ ٠١٢٣', '+15005550123'],
  ['<tel:+1-500-555-0123>', '+15005550123'],
  ['“+1·500·555·0123”,', '+15005550123'],
  ['+49 (0)30 / 23125 0', '+4930231250'],
  ['+49 30 231250 / 51', null],
  ['+1 500 555 0123, +1 500 555 0124', null],
  ['+1 500 555 0123²', null],
])('the pasted %j is %s, which the fold leaves to the reader', (written, number) => {
  expect([pastedNumber(written), phoneNumber(written)]).toEqual([number, null]);
});

test.each([
  ['+49', true],
  ['+1500555012', true],
  ['+150055501234', true],
  ['+44770090012', true],
  ['+15005550123', false],
  ['+4930231250', false],
  ['+6834002', false],
])('%s has an impossible length: %s', (number, isImpossible) => {
  expect(lengthProblem(number) !== null).toBe(isImpossible);
});
