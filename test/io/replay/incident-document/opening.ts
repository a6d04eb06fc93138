/** Opens the incidents of scenarios. */

import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { openIncident } from '../../../../src/io/replay/incident-document/open.ts';
import {
  incidentDocumentSchema,
  type IncidentDocument,
} from '../../../../src/io/service/api/incident.ts';
import { end, fingerprintOf, MINUTE, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { acknowledge, company, down } from '../incidents/company.ts';
import { recordingOf, writeJournal } from '../journal/journals.ts';

/** Returns the address of an alert that fires at 00:01. */
export const idOf = (labels: object, at = START + MINUTE) =>
  incidentAddress(at, fingerprintOf(labels));

export async function documentOf(
  scenario: Scenario,
  labels: object = down('h1'),
  writing: Parameters<typeof writeJournal>[2] = {},
): Promise<IncidentDocument> {
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log, writing);
  const recording = recordingOf(scenario.log, [folder]);
  const opened = await openIncident(recording, idOf(labels), { onProgress: () => undefined });
  if ('code' in opened) throw new Error(opened.detail);
  return incidentDocumentSchema.parse(opened);
}

/** Returns each line of the timeline with its minutes and seconds. */
export const linesOf = ({ timeline }: IncidentDocument) =>
  timeline.map(({ at, text }) => `${at.slice(14, 19)} ${text}`);

/** h1 is down from 00:01 to 00:20. ana misses the page, and ben acknowledges. */
export function oneAlert(): Scenario {
  const scenario = company().at('1:00').push(down('h1')).at('13:00');
  return end(acknowledge(scenario, down('h1'), 'ben', 'A cable').at('20:00'), down('h1')).wait(
    '1h',
  );
}
