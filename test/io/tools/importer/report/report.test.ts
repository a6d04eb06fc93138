import { expect, it } from 'vitest';
import type { Conversion } from '../../../../../src/io/tools/importer/conversion.ts';
import { reportText } from '../../../../../src/io/tools/importer/report/report.ts';

const range = { from: Date.parse('2027-03-01T00:00Z'), to: Date.parse('2028-02-29T00:00Z') };
const verdict = { zone: 'Europe/Berlin', range, shifts: 53, difference: null };
const mia = { kind: 'person', id: 'U1', name: 'Mia Wong' } as const;
const context = {
  vendor: { name: 'opsgenie', title: 'Opsgenie' },
  folder: 'my export',
  file: 'out.yml',
} as const;

const conversion: Conversion = {
  definitions: {
    people: [],
    time_intervals: [],
    schedules: [],
    escalations: [],
    intakes: [],
    heartbeats: [],
  },
  names: {
    person: new Map([
      ['U1', 'mia'],
      ['U2', 'raj'],
      ['U3', 'noa'],
    ]),
    schedule: new Map([
      ['S1', 'primary'],
      ['S2', 'support'],
    ]),
    policy: new Map([['P1', 'urgent']]),
    intake: new Map([['I1', 'zabbix']]),
    heartbeat: new Map(),
  },
  overrides: [{ schedule: 'primary', ...range, people: [] }],
  verdicts: [
    { ...verdict, schedule: 'primary' },
    {
      ...verdict,
      schedule: 'support',
      difference: { at: range.from, vendor: ['mia', 'raj'], tocsin: [] },
    },
  ],
  urlChanges: [
    {
      kind: 'intake',
      name: 'zabbix',
      tool: 'Zabbix',
      oldUrl: 'https://api.opsgenie.com/v2/alerts',
      path: '/in/opsgenie/v2/alerts',
      hasNewKey: true,
    },
  ],
  globalKeys: ['smtp_smarthost', 'smtp_from'],
  notes: [
    { level: 'action', text: 'Left with e-mail alone.', subject: mia },
    {
      level: 'action',
      text: 'Left with e-mail alone.',
      subject: { ...mia, id: 'U2', name: 'raj' },
    },
    {
      level: 'approximated',
      text: 'Never stops.',
      subject: { kind: 'policy', id: 'P1', name: 'urgent' },
      detail: '2 rounds',
    },
    {
      level: 'dropped',
      text: 'It is disabled.',
      subject: { kind: 'intake', id: 'I2', name: 'Old' },
    },
    { level: 'dropped', text: 'Alert policies are not imported.', subject: null },
  ],
};

it('says what is proved, what differs and what is left to do', () => {
  expect(reportText(conversion, context)).toMatchInlineSnapshot(`
    "Imported from Opsgenie: 3 people, 2 schedules, 1 policy, 1 intake, 0 heartbeats.

    SCHEDULES THAT AGREE WITH OPSGENIE: 1 OF 2
      - support DIFFERS, first at 2027-03-01 01:00 (Europe/Berlin): Opsgenie has mia, raj, but the
        translated rotations have nobody.
      - primary agrees at every instant from 2027-03-01 to 2028-02-29, in 53 shifts.

    NEEDS YOUR ATTENTION
      Left with e-mail alone.
        - person mia ("Mia Wong")
        - person raj

    APPROXIMATED
      Never stops.
        - policy urgent: 2 rounds

    DROPPED
      It is disabled.
        - intake "Old"

      Alert policies are not imported.

    EXACT
      - people: noa
      - schedules: primary
      - intakes: zabbix

    URLS TO CHANGE
      TOCSIN is the address of your cluster. KEY is the key of the intake, which is in out.yml.
      Change an intake's URL in the tool that sends alerts, and a heartbeat's URL in the job that pings.

      intake zabbix
        tool Zabbix
        old  https://api.opsgenie.com/v2/alerts
        new  TOCSIN/in/opsgenie/v2/alerts
        key  new

    NEXT STEPS
      1. Settle the points under NEEDS YOUR ATTENTION.
      2. Set smtp_smarthost and smtp_from in the section "global" of the configuration file, and reload.
      3. Apply the definitions:
           tocsin definition apply out.yml --url TOCSIN
      4. Add 1 override. Until then, the schedules differ from Opsgenie:
           tocsin import opsgenie --saved 'my export' --overrides --url TOCSIN
      5. Let each person confirm a test page:
           tocsin page NAME 'Test' --url TOCSIN
      6. Change the URLs in your tools.
    "
  `);
});

it("shows a vendor's control characters, and lets no name begin a line", () => {
  const subject = { ...mia, name: 'Mia\u001B[2J\nEXACT' };
  const text = reportText(
    { ...conversion, notes: [{ level: 'action', text: 'Look.', subject }] },
    context,
  );
  expect(text).toMatch(/^ {4}- person mia \("Mia<[^>]*U\+001B>\[2J EXACT"\)$/m);
});

it('joins many items without details into one paragraph, and puts a routine note last', () => {
  const routine = Array.from('abcdefghi', (name) => {
    const subject = { kind: 'person', id: name, name } as const;
    return { level: 'action', text: 'Subscribe.', subject, isRoutine: true } as const;
  });
  const text = reportText({ ...conversion, notes: [...routine, ...conversion.notes] }, context);
  expect(text).toMatch(
    /- person raj\n\n {2}Subscribe.\n {4}- person "a", person "b", .*\n {6}.*person "i"\n/,
  );
});
