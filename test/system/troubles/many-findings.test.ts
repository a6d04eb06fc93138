/** Choosing ten of many findings does not yield to the event loop, so it must do little for each finding. */

import { expect, test } from 'vitest';
import { withOthers } from '../../../src/io/service/queries/troubles/finding.ts';
import { REFUSED } from './cases.ts';

test('each finding is ranked once, and a finding whose alert fires keeps its place', () => {
  const findings = Array.from({ length: 1_000 }, (_, i) => ({
    ...REFUSED,
    subject: `Check${i}`,
    isCovered: i % 3 === 0,
  }));
  let lookUps = 0;
  const isRaised = (_kind: string, subject: string): boolean => {
    lookUps++;
    return subject === 'Check999';
  };
  const subjects = withOthers({ isRaised }, findings, 'checks').map(({ subject }) => subject);
  expect(subjects).toHaveLength(11);
  expect([subjects[0], subjects[10], lookUps]).toEqual(['Check999', '(others)', 1_000]);
});
