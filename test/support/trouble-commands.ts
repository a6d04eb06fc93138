/** Builds `troubles` commands for scenarios. */

import type { ReportedTrouble, ReportTroubles } from '../../src/commands/cluster/troubles.ts';
import { troubleLabels } from '../../src/io/service/queries/troubles/reports.ts';

export function trouble(kind: string, subject = kind, isCritical = false): ReportedTrouble {
  const labels = troubleLabels({ kind, subject }, isCritical);
  return { labels, annotations: ['summary', `${subject} is broken.`] };
}

/** Returns the command with which `reporter` lists all its present troubles. */
export function report(
  reporter: string,
  troubles: readonly ReportedTrouble[],
  more: Partial<ReportTroubles> = {},
): ReportTroubles {
  return { kind: 'troubles', reporter, troubles, lastResorts: [], ...more };
}
