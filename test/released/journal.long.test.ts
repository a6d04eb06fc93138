/** Compares journal and replay on the half of the pinned logs that the long form of `journal.test.ts` leaves out. */

import { halfOfFiles, testJournalsOf } from './journal-comparison.ts';

testJournalsOf(halfOfFiles(1));
