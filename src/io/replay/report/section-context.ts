/** The input that every section of a report needs. */

import type { AlertNames } from './alert-names.ts';
import type { Report } from './report.ts';
import type { ReportTimes } from './times.ts';

export interface SectionContext {
  readonly report: Report;
  readonly times: ReportTimes;
  readonly names: AlertNames;
}
