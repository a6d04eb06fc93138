/** The table of silences, keyed by id. */

import type { Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { entries, type Table } from '../store/table.ts';
import type { ByClientClock } from '../time/client-time.ts';
import { keyed, section } from './layout.ts';

export interface Silence extends ByClientClock {
  readonly matchers: readonly Matcher[];
  readonly startsAt: number;
  readonly endsAt: number;
  readonly createdBy: string;
  /** The authenticated user who has created or last edited the silence. Absent for any other client. */
  readonly user?: string;
  readonly comment: string;
  readonly annotations: Labels;
  readonly updatedAt: number;
}

export const SILENCES = {
  ...keyed<Silence>(),
  counted: 'always',
  section: section(
    'SILENCES',
    ({ silences }: { readonly silences: Table<Silence> }) => entries(silences),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'STARTS', cell: ([, silence], timeText) => timeText(silence.startsAt) },
      { title: 'ENDS', cell: ([, silence], timeText) => timeText(silence.endsAt) },
      { title: 'BY', cell: ([, silence]) => silence.createdBy },
      { title: 'MATCHERS', cell: ([, silence]) => silence.matchers.map(matcherText).join(', ') },
      { title: 'COMMENT', cell: ([, silence]) => silence.comment },
    ],
  ),
} as const;
