/** The history tools show the pages that a member has sent without a majority, from the log as well as from the journal. */

import { describe, expect, it } from 'vitest';
import { incidentAddress } from '../../../src/io/base/lib/text/incident-id.ts';
import { openIncident } from '../../../src/io/replay/incident-document/open.ts';
import { listJournal, loadChunks } from '../../../src/io/replay/journal/files.ts';
import { recordsIn } from '../../../src/io/replay/journal/records.ts';
import { incidentDocumentSchema } from '../../../src/io/service/api/incident.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { end, fingerprintOf, MINUTE, START } from '../../projections/on-call/scenario.ts';
import { lonePage, lonePages } from '../../support/lone-page-commands.ts';
import type { Scenario } from '../../support/scenario.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { recorded } from './incident.ts';
import { company, down } from './incidents/company.ts';
import { recordingOf, writeJournal } from './journal/journals.ts';

const minute = (count: number): number => START + count * MINUTE;
const iso = (count: number): string => new Date(minute(count)).toISOString();
const TO_ANA = { integration: 'ana/webhook[0]' };
const DOWN = lonePage(minute(10), down('h1'), TO_ANA);
const BRIEF = lonePage(minute(20), { alertname: 'Brief' }, TO_ANA);
const RECORDS = lonePages(DOWN, BRIEF);
const SENT = 'ana was notified by webhook (sent by member n3 without a majority)';

/** The cluster has no leader from 00:05 to 03:00, and then learns that h1 is down. It never learns of `Brief`. */
function afterOutage(): Scenario {
  const scenario = company().at('5:00').dies();
  return scenario.until(minute(180)).leads('n2').push(down('h1'));
}

const recordedTwice = (): Scenario =>
  afterOutage().append(RECORDS).wait('1m').append(RECORDS).wait('1m');

/** The records arrive three days after the incident has ended. */
const recordedLate = (): Scenario =>
  end(afterOutage().wait('5m'), down('h1')).wait('3d').append(RECORDS).wait('1m');

describe.each(['log', 'journal'])('from the %s', (source) => {
  async function run(scenario: Scenario, tool: string, ...args: readonly string[]) {
    const directory = await recorded(scenario);
    if (source === 'journal') await writeJournal(directory, scenario.log);
    return inProcess(tool, directory, ...args);
  }
  const loneLines = ({ stdout }: { stdout: string }) =>
    stdout.split('\n').filter((line) => line.includes('member n3 without a majority'));

  async function incidentLines(scenario: Scenario, startMinute: number) {
    const folder = await temporaryFolder();
    if (source === 'journal') await writeJournal(folder, scenario.log);
    const id = incidentAddress(minute(startMinute), fingerprintOf(down('h1')));
    const opened = await openIncident(recordingOf(scenario.log, [folder]), id, {
      onProgress: () => undefined,
    });
    return incidentDocumentSchema.parse(opened).timeline.map(({ at, text }) => `${at} ${text}`);
  }

  it('replay has one row for each page, with the time at which it was sent', async () => {
    const storm = {
      ...DOWN,
      id: 'storm',
      alerts: [...DOWN.alerts, ...BRIEF.alerts],
      moreAlerts: 7,
    };
    const rows = loneLines(await run(recordedTwice().append(lonePages(storm)), 'replay'));
    expect(rows).toHaveLength(3);
    expect(rows[0]).toMatch(/lonePage +Down on h1 +ana was notified by webhook/);
    expect(rows[0]).toContain('(sent at 00:10:00 by member n3 without a majority)');
    const [late] = loneLines(await run(recordedLate(), 'replay'));
    expect(late).toMatch(/sent at 2026-01-05.00:10:00/);
    expect(rows[2]).toContain('8 more');
  });

  it('replay and explain find an alert that the cluster never had', async () => {
    expect(loneLines(await run(recordedTwice(), 'replay', '--alert', 'Brief'))).toHaveLength(1);
    const explained = await run(recordedTwice(), 'explain', 'Brief', '--why-not', 'ana');
    expect(explained.stdout).toContain('fired on a member without a majority');
    expect(explained.stdout).toContain(SENT);
    expect(explained.stdout).toContain(`why not ana: the receiver was notified at ${iso(20)}`);
    const other = await run(recordedTwice(), 'explain', 'Brief', '--why-not', 'ben');
    expect(other.stdout).toContain(
      'why not ben: the alert fired only on a member without a majority',
    );
  });

  it('explain does not date an alert before the range if the cluster has heard only its end', async () => {
    const scenario = end(recordedTwice(), { alertname: 'Brief' }).wait('1m');
    const { stdout } = await run(scenario, 'explain', 'Brief');
    expect(stdout).toContain('fired on a member without a majority');
  });

  it('explain shows a page once, at its own time, before the cluster learned of the alert', async () => {
    const { stdout } = await run(recordedTwice(), 'explain', 'Down', '-o', 'json');
    const lines = storiesSchema.parse(JSON.parse(stdout)).stories[0]?.lines ?? [];
    expect(lines.slice(0, 2)).toMatchObject([
      { what: 'notified', at: iso(10), text: SENT, sentAloneBy: 'n3', times: 1 },
      { what: 'firing', at: iso(180) },
    ]);
  });

  it('explain shows a page that was sent in the range, and recorded after it', async () => {
    const explain = (from: number, to: number) =>
      run(recordedLate(), 'explain', 'Brief', '--from', iso(from), '--to', iso(to));
    expect(loneLines(await explain(15, 25))).toHaveLength(1);
    expect(loneLines(await explain(1, 15))).toEqual([]);
    expect(loneLines(await explain(25, 200))).toEqual([]);
  });

  it.for([
    ['accepted', 'a message was sent to ana by webhook, and its delivery is unconfirmed (sent by'],
    ['unknown', 'ana may have been reached by webhook: timeout (tried by'],
    ['retry', 'ana was not reached by webhook: timeout (tried by'],
    ['rejected', 'ana was not reached by webhook: timeout (tried by'],
  ] as const)('a page with the result %s is not shown as delivered', async ([result, text]) => {
    const scenario = afterOutage().append(lonePages({ ...BRIEF, result, detail: 'timeout' }));
    const { stdout } = await run(scenario, 'explain', 'Brief', '--why-not', 'ana');
    expect(stdout).toContain(text);
    expect(stdout).not.toContain('was notified at');
    const failed = loneLines(await run(scenario, 'replay', '--failed'));
    expect(failed).toHaveLength(result === 'accepted' ? 0 : 1);
  });

  it.for([recordedTwice, recordedLate])(
    'the incident begins with the page that was sent hours before it (%#)',
    async (scenario) => {
      const lines = await incidentLines(scenario(), 180);
      expect(lines.slice(0, 2)).toEqual([
        `${iso(10)} ${SENT}, about the alert`,
        `${iso(180)} the alert fired`,
      ]);
    },
  );

  it('the incident has the page of a member that was only cut off', async () => {
    const scenario = company().until(minute(180)).append(RECORDS).wait('1m').push(down('h1'));
    expect((await incidentLines(scenario.wait('1m'), 181))[0]).toContain(SENT);
  });

  it('a later incident of the same alert does not have the page', async () => {
    const scenario = end(afterOutage().append(RECORDS).wait('1m'), down('h1'));
    scenario.until(minute(230)).push(down('h1')).wait('1m');
    expect((await incidentLines(scenario, 230)).join()).not.toContain('without a majority');
  });

  it('a what-if ignores the pages', async () => {
    const whatIf = (scenario: Scenario) =>
      run(scenario, 'what-if', '--set', 'route.group_wait=30s');
    const empty = afterOutage().append(lonePages()).wait('1m').append(lonePages()).wait('1m');
    const { stdout } = await whatIf(recordedTwice());
    expect(stdout).toBe((await whatIf(empty)).stdout);
    expect(stdout).toMatch(/ana\/webhook\[0\] +1 +1 /);
  });

  it('the postmortem has the page', async () => {
    const id = incidentAddress(minute(180), fingerprintOf(down('h1')));
    const report = await run(recordedLate(), 'report', id, '-o', 'md');
    expect(loneLines(report)).toHaveLength(1);
    expect(report.stdout).toContain('The timeline has the pages that a member sent');
    expect(report.stdout).toContain('| 00:10:00 | A member began to page without a majority |');
    expect(report.stdout).toContain("| 03:00:00 | The cluster's first page was sent |");
  });
});

it('a journal that has no space for all events keeps the pages', async () => {
  const folder = await temporaryFolder();
  const { log } = recordedTwice();
  await writeJournal(folder, log, { dayBytesMax: 1 });
  const { files } = await listJournal([folder]);
  const thin = files.filter(({ detail }) => detail === 'pages');
  const chunks = await Promise.all(thin.map((file) => loadChunks(file, () => true)));
  const events = [...recordsIn(chunks.flat())].flatMap((record) => record.events);
  expect(events).toContainEqual(expect.objectContaining({ what: 'lonePage', sentAt: minute(20) }));
});

it('the records change no state', () => {
  const scenario = afterOutage();
  const before = scenario.state;
  scenario.commit(RECORDS);
  expect(scenario.state).toEqual(before);
});
