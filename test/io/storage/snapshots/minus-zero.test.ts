/** The fold keeps a reading of minus zero, and a snapshot stores it as zero. */

import { expect, test } from 'vitest';
import { alertTexts } from '../../../../src/io/base/template/alert-texts.ts';
import { decodeCanonical, encodeCanonical } from '../../../../src/log/codec.ts';

test('an alert has the same texts before and after a snapshot', () => {
  const annotations = ['summary', '{{ $value }} {{ printf "%.1f" $value }}'];
  const folded = { annotations, labels: [], value: -0 };

  const restored = decodeCanonical(encodeCanonical(folded)) as typeof folded;

  expect(alertTexts(folded)).toEqual(alertTexts(restored));
});
