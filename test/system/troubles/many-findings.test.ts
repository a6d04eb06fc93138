/** Many findings at once: the work for each finding is small, and all of them fit into one log entry. */

import { expect, test } from 'vitest';
import { TROUBLES_MAX } from '../../../src/commands/cluster/troubles.ts';
import { bytesOf, ENTRY_BYTES } from '../../../src/commands/entry-size.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { withOthers } from '../../../src/io/service/queries/troubles/finding.ts';
import { troubleLabels } from '../../../src/io/service/queries/troubles/reports.ts';
import { REFUSED } from './cases.ts';

// Choosing ten of many findings does not yield to the event loop.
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

test.each([200, 4_000])(
  'the troubles of Watchdogs whose labels have %i characters fit into one entry',
  (length) => {
    const pairs = Array.from({ length: 100 }, (_, i) => [`l${i}`, 'x'.repeat(length)] as const);
    const inherited = labelsFrom([['cluster', 'eu'], ['region', 'x'.repeat(length)], ...pairs]);
    const labels = troubleLabels({ kind: 'lost-source', labels: inherited });
    const troubles = Array.from({ length: TROUBLES_MAX }, () => ({ labels, annotations: [] }));
    const bytes = bytesOf([{ kind: 'troubles', reporter: '', troubles, lastResorts: [] }]);
    expect(bytes).toBeLessThan(ENTRY_BYTES);
    expect(labels).toContain('eu');
  },
);
