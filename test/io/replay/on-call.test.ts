/** People in the tools that read a log, and in `tocsin test`. */

import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../src/io/cli/history/message.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replaySchema } from '../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { stateAt } from '../../../src/io/replay/reader/state-at.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import { explanationSchema } from '../../../src/io/service/api/notifications.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { explain } from '../../../src/io/service/queries/explain/explain.ts';
import { overridesOf } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import type { Scenario } from '../../support/scenario.ts';
import { override } from '../../support/schedules.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, configOf, scenarioWith } from './incident.ts';

const hook = (more = ''): string => `{url: 'http://127.0.0.1:1/'${more}}`;
const PLAIN = `
global: {resolve_timeout: 1d}
route: {receiver: chatroom, group_by: [alertname], group_wait: 0s, group_interval: 3m, repeat_interval: 15m}
receivers:
  - {name: chatroom, webhook_configs: [${hook()}]}
  - {name: mailbox, webhook_configs: [${hook()}]}
`;
/** Midnight UTC is 9:00 in Tokyo. */
const FILE = `${PLAIN.replace('route: {', 'route: {escalation: operations, ')}
ack_timeout: 8h
people:
  - {name: anabel, webhook_configs: [${hook()}, ${hook(', after: 2m')}]}
  - {name: benedict, webhook_configs: [${hook()}, ${hook()}]}
  - {name: cyrus, webhook_configs: [${hook()}]}
schedules:
  - {name: frontline, location: Asia/Tokyo, rotations: [{people: [anabel, cyrus], start: 2026-01-05T09:00, shift: 1d}]}
escalations:
  - {name: operations, steps: [{notify: [frontline], wait: 10m}, {notify: [benedict], wait: 30m}]}
`;
const PROMISING = FILE.replace(
  '{name: chatroom,',
  '{name: chatroom, deliver_within: 1m, fallback: mailbox, resolved_contract: always, digest: {limit: 1, per: 5m},',
);

const keyOf = (alertname: string): string => fingerprint(labelsFrom([['alertname', alertname]]));

function ack(scenario: Scenario, alertname: string, author: string): Scenario {
  const about = { alerts: [keyOf(alertname)], author, comment: 'classified', durationMs: null };
  return scenario.append({ kind: 'ack', ...about, before: scenario.log.length + 1 });
}

/** Disk is acknowledged in step 1, and Load in step 2. */
function night(source = FILE, reducers = REDUCERS_MAX): Scenario {
  const scenario = scenarioWith(source, reducers).push({ alertname: 'Disk' });
  scenario.at('1:00').push({ alertname: 'Load' }).at('4:00');
  if (reducers >= 8) ack(ack(scenario, 'Disk', 'anabel').at('13:00'), 'Load', 'benedict');
  return scenario
    .at('20:00')
    .push({ alertname: 'Disk' }, { from: '0:00', until: '20:00' })
    .at('30:00');
}

/** The receiver is down at first, a storm follows, and a reload leaves an end to be owed. */
function storm(): Scenario {
  const scenario = scenarioWith(PROMISING).answers('chatroom', ...Array<number>(14).fill(503));
  scenario
    .push({ alertname: 'Disk' })
    .at('2:00')
    .push({ alertname: 'Load' })
    .push({ alertname: 'Swap' });
  ack(scenario.at('3:00'), 'Disk', 'anabel').at('14:00');
  const moved = scenarioWith(PROMISING.replace('receiver: chatroom', 'receiver: mailbox')).state
    .config;
  if (moved !== null) scenario.append({ kind: 'config', ...moved.command });
  scenario.at('16:00').append({ kind: 'unack', alerts: [keyOf('Disk')] });
  return scenario.push({ alertname: 'Load' }, { from: '2:00', until: '16:00' }).at('25:00');
}

/** Writes the log in one segment, which is the cheapest form to write and to read. */
async function recorded({ log }: Scenario, snapshotsAt: readonly number[] = []): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: log, snapshotsAt });
  return folder;
}

async function fileWith(text: string, name = 'tocsin.yml'): Promise<string> {
  const file = path.join(await temporaryFolder(), name);
  await writeFile(file, text);
  return file;
}

const NIGHT = night();
const STORM = storm();

describe('the record', () => {
  test('has each step, who was reached and who acknowledged', async () => {
    const folder = await recorded(NIGHT, [8]);
    const flags = ['--alert', 'Load', '--what', 'step,ack,stopped'];
    const { lines } = await ask(replayCommand, folder, ...flags, '-o', 'wide');
    expect(
      lines.slice(1).map(
        (line) =>
          line
            .split(' | ')
            .at(-1)
            ?.split(/;|,? until/)[0],
      ),
    ).toEqual([
      'step 1 tries anabel (on call in frontline)',
      'step 2 tries benedict',
      'benedict acknowledged',
      'ended after step 2: its alerts are acknowledged',
    ]);
    const told = (await ask(explainCommand, folder, 'Disk')).text;
    expect(told).toMatch(
      /it went to anabel[^]*02:00.*anabel was paged by webhook 2 · escalation step \(step 1, on call in frontline\)\n.*anabel acknowledged[^]*every alert is acknowledged/,
    );
    const report = reportSchema.parse(
      JSON.parse((await ask(reportCommand, folder, '-o', 'json')).text),
    );
    expect(
      report.onCall?.flatMap(({ people, what }) => people.map((name) => `${what} ${name}`)),
    ).toEqual(['step anabel', 'step anabel', 'ack anabel', 'step benedict', 'ack benedict']);
    expect((await ask(reportCommand, folder, '-o', 'md')).text).toMatch(
      /Who was tried[^]*escalated to benedict · step 2 of the policy operations; reached benedict/,
    );
    const { text } = await ask(replayCommand, folder, '--receiver', 'benedict', '-o', 'json');
    const [id] = replaySchema
      .parse(JSON.parse(text))
      .moments.flatMap((each) => ('notification' in each ? [String(each.notification)] : []));
    expect((await ask(messageCommand, folder, id ?? '')).lines[0]).toContain(
      '(benedict; escalation operations; step 2)',
    );
  });

  test.each([
    ['benedict', [], 'benedict was not reached: anabel acknowledged first'],
    [
      'benedict',
      ['--from', '2026-01-05T00:05:00Z'],
      'benedict was not reached: anabel acknowledged first',
    ],
    [
      'benedict',
      ['--to', '2026-01-05T00:03:00Z'],
      'step 2 has not come; the next step is at 2026-01-05T00:10',
    ],
    ['cyrus', [], 'cyrus was not reached: anabel was on call in frontline'],
    ['anabel', [], 'the receiver was notified at'],
    ['mailbox', [], 'no route leads there'],
  ])('says why not %s %j', async (name, range, why) => {
    const folder = await recorded(NIGHT, [8]);
    const { text } = await ask(
      explainCommand,
      folder,
      'Disk',
      '--why-not',
      name,
      ...range,
      '-o',
      'json',
    );
    expect(storiesSchema.parse(JSON.parse(text)).stories[0]?.whyNot?.text).toContain(why);
  });

  const whyNot = async (scenario: Scenario, alertname: string, name: string): Promise<string> =>
    (await ask(explainCommand, await recorded(scenario), alertname, '--why-not', name)).text;

  test('says why a catch-all has the alert of a team, and how far each policy has got', async () => {
    const source = `${FILE.replace('escalation: operations, ', '').replace(
      'escalations:',
      `  - {name: former, rotations: [{people: [cyrus], start: 2020-01-06T00:00, end: 2020-02-03T00:00, shift: 1w}]}
escalations:
  - {name: payments, steps: [{notify: [chatroom], wait: 3m}, {notify: [former]}]}`,
    )}subscriptions:
  - {name: rest, matchers: ['alertname=~".+"'], escalation: operations, otherwise: true}
  - {name: payments, matchers: ['alertname=Disk'], escalation: payments}
`;
    const folder = await recorded(scenarioWith(source).push({ alertname: 'Disk' }).at('7:00'));
    const { text } = await ask(explainCommand, folder, 'Disk', '--why-not', 'benedict');
    expect(text).toContain("it went to the catch-all's policy operations too, because its team");
    expect(text).toContain('step 2 has not come; the next step is at 2026-01-05T00:10');
  });

  test('blames an `after` only until it has passed', async () => {
    const source = FILE.replace('group_by: [alertname]', 'group_by: []');
    const scenario = scenarioWith(source).push({ alertname: 'Disk' }).at('1:00');
    expect(await whyNot(scenario, 'Disk', 'anabel/webhook[1]')).toContain(
      'its `after` has not passed; it is due at 2026-01-05T00:02',
    );
    scenario.at('2:30').push({ alertname: 'Load' });
    expect(await whyNot(scenario, 'Load', 'anabel/webhook[1]')).toContain('or the next tick');
  });

  test('says who was on call, also when a later step names the same person', async () => {
    const source = FILE.replace('notify: [benedict]', 'notify: [anabel]');
    const scenario = scenarioWith(source).push({ alertname: 'Disk' }).at('12:00');
    expect(await whyNot(scenario, 'Disk', 'cyrus')).toContain('anabel was on call in frontline');
  });

  test('says that nobody is on call', async () => {
    const empty = FILE.replace('2026-01-05T09', '2027-01-05T09').replace(
      '[benedict]',
      '[frontline]',
    );
    const { text } = await ask(
      explainCommand,
      await recorded(night(empty)),
      'Disk',
      '--why-not',
      'anabel',
      '--to',
      '2026-01-05T00:03:30Z',
    );
    expect(text).toContain('why not anabel: not sent: nobody is on call');
  });

  test('has fallbacks and digests', async () => {
    const own = await recorded(STORM);
    expect((await ask(explainCommand, own, 'Disk', '--full')).text).toContain(
      'mailbox was notified by webhook · fallback (in place of chatroom/webhook[0])',
    );
    const { text } = await ask(explainCommand, own, 'Swap', '--full');
    expect(text).toMatch(
      /nothing was sent to chatroom by webhook: held for the digest[^]*chatroom was notified by webhook · digest/,
    );
    expect(text).not.toContain('has not been yet');
  });

  test('counts the pages of each person, in the nights of their schedule', async () => {
    const folder = await recorded(NIGHT, [8]);
    const rows = async (...flags: readonly string[]) =>
      (await ask(noiseCommand, folder, '--group-by', 'person', ...flags)).lines.map((line) =>
        line.split(' | ').slice(0, 5).join(' '),
      );
    expect(await rows()).toEqual([
      'PERSON PAGES NIGHT-PAGES ACKNOWLEDGED TO-ACK',
      'anabel 4 0 1 4m',
      'benedict 1 0 1 12m',
    ]);
    expect((await rows('--tz', 'UTC'))[1]).toBe('anabel 4 4 1 4m');
  });
});

describe('across a reload that renames and regroups', () => {
  const changed = FILE.replaceAll('anabel', 'anna')
    .replaceAll('frontline', 'first')
    .replaceAll('name: chatroom', 'name: room')
    .replace('receiver: chatroom, group_by: [alertname]', 'receiver: room, group_by: [team]');
  // Renames are recognised by destinations, so each integration needs its own.
  const withUrls = (text: string, count = 0) => text.replaceAll(':1/', () => `:1/${count++}`);
  const scenario = scenarioWith(withUrls(FILE)).push({ alertname: 'Disk' }).at('1:00');
  const applied = scenarioWith(withUrls(changed)).state.config;
  if (applied !== null) scenario.append({ kind: 'config', ...applied.command });
  ack(scenario.at('4:00'), 'Disk', 'anna').at('5:00');

  test('explain and the report show the move, and --why-not knows both names', async () => {
    const folder = await recorded(scenario);
    const whyNot = async (name: string, ...range: readonly string[]) =>
      (await ask(explainCommand, folder, 'Disk', '--why-not', name, ...range)).text;
    const told = await whyNot('cyrus');
    expect(told).toContain('cyrus was not reached: anna was on call in first');
    expect(told).toMatch(/chatroom is now named room, anabel is now named anna/);
    expect(told).toContain(
      'escalation operations moved after step 1 from the group Disk to the group without labels',
    );
    expect(told).not.toContain('instead of');
    for (const name of ['anna', 'anna/webhook[0]', 'anabel', 'room', 'chatroom'])
      expect(await whyNot(name)).toMatch(/why not \S+: the receiver was notified at \S*00:00:00/);
    expect(await whyNot('room', '--from', '2026-01-05T00:00:30Z')).toContain(
      'the receiver was notified at',
    );
    const report = await ask(reportCommand, folder, '-o', 'json');
    const { onCall = [] } = reportSchema.parse(JSON.parse(report.text));
    expect(onCall.map(({ what }) => what)).toEqual(['step', 'moved', 'ack', 'stopped']);
  });

  test('a what-if without the reload pages as often', async () => {
    const index = String(scenario.state.config?.index);
    const flags = ['--without', `config:${index}`, '-o', 'json'];
    const { talk, text } = await ask(whatIfCommand, await recorded(scenario), ...flags);
    const { people = [] } = whatIfSchema.parse(JSON.parse(text || JSON.stringify(talk)));
    expect(people.map(({ a, b, name }) => `${name} ${a} ${b}`)).toEqual(['anabel 1 2', 'anna 1 0']);
  });
});

test('a live explanation has the escalation and the acknowledgement', () => {
  const scenario = scenarioWith(FILE).push({ alertname: 'Disk' }).at('1:00');
  const explained = () => {
    const view = { state: scenario.state, now: scenario.now, localTimeIn };
    const answer = runToCompletion(explain(view, { fingerprint: keyOf('Disk') }, ''));
    return explanationSchema.parse({ index: 1, term: 1, now: null, ...answer }).alerts[0];
  };
  expect(explained()?.groups[0]).toMatchObject({
    further: ['anabel/webhook[0]', 'anabel/webhook[1]'],
    escalation: { step: 1, reached: [{ schedule: 'frontline' }, { status: 'waiting' }] },
  });
  ack(scenario, 'Disk', 'anabel');
  expect(explained()).toMatchObject({
    ack: { author: 'anabel' },
    groups: [{ policy: 'operations' }],
  });
});

test('a live explanation has a paused escalation in place of a running one', () => {
  const scenario = scenarioWith(FILE).push({ alertname: 'Disk' }).at('1:00');
  scenario.push({ alertname: 'Disk' }, { from: '0:00', until: '1:00' });
  const group = () => {
    const view = { state: scenario.state, now: scenario.now, localTimeIn };
    const answer = runToCompletion(explain(view, { fingerprint: keyOf('Disk') }, ''));
    return explanationSchema.parse({ index: 1, term: 1, now: null, ...answer }).alerts[0]
      ?.groups[0];
  };
  expect(group()?.escalation).toBeUndefined();
  expect(group()?.pausedEscalation).toEqual({
    name: 'operations',
    round: 1,
    step: 1,
    cause: 'resolved',
    since: '2026-01-05T00:01:00.000Z',
    until: '2026-01-05T00:31:00.000Z',
  });
  scenario.at('2:00').push({ alertname: 'Disk' });
  expect(group()?.pausedEscalation).toBeUndefined();
  expect(group()?.escalation).toMatchObject({ step: 1, nextAt: '2026-01-05T00:11:00.000Z' });
});

describe('a what-if', () => {
  const whatIf = async (directory: string, ...flags: readonly string[]) => {
    const { talk, text } = await ask(whatIfCommand, directory, ...flags, '-o', 'json');
    expect(talk).not.toContain('error');
    const document = whatIfSchema.parse(JSON.parse(text));
    return { ...document, paged: document.people?.map(({ a, b, name }) => `${name} ${a} ${b}`) };
  };

  test.each([NIGHT, STORM])('without a change reproduces record %#', async (scenario) => {
    const own = await recorded(scenario, [8, scenario.log.length - 1]);
    const { outcomes, pages, proof } = await whatIf(own, '--outcomes', 'recorded');
    expect(proof).toMatchObject({ firstDifference: null, nullRoots: { compared: 2, matched: 2 } });
    expect([pages, outcomes.modelled]).toEqual([[], 0]);
  });

  test('says who another schedule would have woken', async () => {
    const folder = await recorded(NIGHT, [8]);
    const { paged, pages } = await whatIf(
      folder,
      '--set',
      'schedules.frontline.rotations.0.people=[cyrus]',
    );
    expect(paged).toEqual(['anabel 4 0', 'benedict 1 1', 'cyrus 0 2']);
    expect(pages.flatMap(({ because }) => because.map(({ b }) => b))).toContain(
      'anabel was not reached: cyrus was on call in frontline, and no step of operations names anabel, directly or through a rotation',
    );
  });

  test('lets people answer after their pages under another policy', async () => {
    const folder = await recorded(NIGHT, [8]);
    const steps = 'escalations.operations.steps.0.wait';
    expect((await whatIf(folder, '--set', `${steps}=15m`)).paged).toEqual([
      'anabel 4 4',
      'benedict 1 1',
    ]);
    expect((await whatIf(folder, '--set', `${steps}=1m`)).paged).toEqual([
      'anabel 4 4',
      'benedict 1 2',
    ]);
    expect((await whatIf(folder, '--without', 'escalation:operations')).paged).toEqual([
      'anabel 4 0',
      'benedict 1 0',
    ]);
  });

  test('applies the acknowledgement of a link to an alert that fires later in B', async () => {
    const source = `${FILE}checks: [{name: Disk, series: disk, above: 90}]`;
    const scenario = scenarioWith(source).reading('disk', 99);
    const alerts = scenario.firing().map((each) => each.fingerprint);
    const link = {
      alerts,
      author: 'anabel',
      comment: '',
      durationMs: null,
      before: scenario.log.length,
    };
    scenario
      .at('4:00')
      .append({ kind: 'ack', ...link })
      .at('30:00');
    const { paged } = await whatIf(await recorded(scenario), '--set', 'checks.Disk.for=1m');
    expect(paged).toEqual(['anabel 2 2']);
  });

  test('takes people on a log that has none, from a file or from several settings', async () => {
    const old = await recorded(night(PLAIN, 4), [8]);
    expect((await whatIf(old, '--config', await fileWith(FILE))).paged).toEqual([
      'anabel 0 4',
      'benedict 0 2',
    ]);
    const settings = [
      'route.escalation=late',
      'escalations=[{name: late, steps: [{notify: [dora], wait: 1h}]}]',
      `people=[{name: dora, webhook_configs: [${hook()}]}]`,
    ];
    expect((await whatIf(old, ...settings.flatMap((each) => ['--set', each]))).paged).toEqual([
      'dora 0 2',
    ]);
  });
});

test.each(['00:01:00', '00:03:00', '00:16:00'])(
  'a redacted export from %s names nobody, and has the same decisions',
  async (clock) => {
    const own = await recorded(STORM);
    const out = path.join(await temporaryFolder(), 'export');
    const from = ['--from', `2026-01-05T${clock}Z`];
    const made = await ask(exportCommand, own, ...from, '--redact', '--out', out);
    expect(made.talk).not.toContain('error');
    const events = async (...flags: readonly string[]) => {
      const { text } = await ask(replayCommand, ...flags, '-o', 'json');
      const { moments } = replaySchema.parse(JSON.parse(text));
      return {
        text,
        all: moments.map((each) => `${each.what} ${'reason' in each ? String(each.reason) : ''}`),
      };
    };
    const before = await events(own, ...from);
    const after = await events(out, ...from);
    expect(after.all.toSorted()).toEqual(before.all.toSorted());
    const secret =
      /anabel|benedict|cyrus|frontline|operations|chatroom|mailbox|classified|Disk|Load/;
    expect(after.text).not.toMatch(secret);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    const last = await stateAt(opened.recording, {
      kind: 'time',
      at: Date.parse(`2026-01-05T${clock}Z`),
    });
    expect(JSON.stringify(last?.state ?? null)).not.toMatch(secret);
    expect(last?.state.alerts.size).toBeGreaterThan(0);
  },
);

describe('a chain of rotations, and overrides with several people or nobody', () => {
  const CHAINED = FILE.replace(
    'shift: 1d}]',
    'shift: 1d}, {people: [benedict, []], start: 2026-01-05T09:00, shift: 1d, together: true}]',
  ).replace('{name: cyrus,', '{name: cyrus, shift_notice: 1h,');
  function overridden(): Scenario {
    const scenario = scenarioWith(CHAINED).push({ alertname: 'Disk' }).at('3:00');
    const add = (id: string, people: readonly string[]) =>
      scenario.append({
        ...override(id, people, scenario.now, scenario.now + 60_000),
        schedule: 'frontline',
        author: 'anabel',
      });
    add('both', ['benedict', 'cyrus']).at('5:00');
    return add('none', []).at('8:00');
  }

  test('send shift notices, which a what-if counts as a difference only if they change', async () => {
    const folder = await recorded(overridden());
    const differences = async (change: string) => {
      const { talk, text } = await ask(whatIfCommand, folder, '--set', change, '-o', 'wide');
      expect(text + talk).toContain('cyrus');
      return text.split('\n').filter((line) => /only [AB].*New override/.test(line));
    };
    expect(await differences('route.repeat_interval=9h')).toEqual([]);
    expect(await differences('people.benedict.shift_notice=1h')).not.toEqual([]);
  });

  test('are named in the timeline, which finds an override by any of its people', async () => {
    const folder = await recorded(overridden());
    const { text } = await ask(replayCommand, folder, '--what', 'override', '-o', 'wide');
    expect(text).toMatch(/benedict and cyrus from [^]*nobody from /);
    const found = await ask(
      replayCommand,
      folder,
      '--what',
      'override',
      '--receiver',
      'cyrus',
      '-o',
      'json',
    );
    expect(replaySchema.parse(JSON.parse(found.text)).moments).toMatchObject([
      { person: 'benedict', people: ['benedict', 'cyrus'] },
    ]);
  });

  test.each(['00:01:00', '00:06:00'])('survive a redacted export from %s', async (clock) => {
    const own = await recorded(overridden());
    const out = path.join(await temporaryFolder(), 'export');
    const from = ['--from', `2026-01-05T${clock}Z`];
    expect((await ask(exportCommand, own, ...from, '--redact', '--out', out)).code).toBe(0);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    const last = await stateAt(opened.recording, {
      kind: 'time',
      at: Date.parse('2026-01-05T00:06:00Z'),
    });
    if (last === null) throw new Error('the export has no state');
    expect(JSON.stringify(last.state)).not.toMatch(/anabel|benedict|cyrus|frontline/);
    const [schedule] = last.state.config?.command.config.schedules ?? [];
    const [name, empty] = schedule?.rotations[1]?.people ?? [];
    expect([schedule?.rotations[1]?.together, empty]).toEqual([true, []]);
    expect(overridesOf(last.state, schedule?.name ?? '')).toMatchObject([
      { person: name, people: [name, schedule?.rotations[0]?.people[1]] },
      { person: '', people: [] },
    ]);
  });
});

describe('the notice of changed shifts', () => {
  const WITH_PHONE = FILE.replace(
    /\{name: cyrus,.*/,
    "{name: cyrus, shift_notice: 1h, ntfy_configs: [{api_url: 'http://127.0.0.1:1', topic: his}]}",
  );
  /** At 1:00 a reload gives the turns of cyrus to benedict, and at 3:00 cyrus is told. */
  function edited(): Scenario {
    const source = WITH_PHONE.replace('[anabel, cyrus]', '[anabel, benedict]');
    const reload = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
    const scenario = scenarioWith(WITH_PHONE)
      .at('1:00')
      .append({ kind: 'config', ...reload });
    return scenario.at('2:00').push({ alertname: 'Disk' }).at('5:00').push({ alertname: 'Late' });
  }

  test('is in the timeline, and a what-if counts it as a difference only if it changes', async () => {
    const folder = await recorded(edited());
    const shown = async (...flags: string[]) =>
      (await ask(whatIfCommand, folder, ...flags, '-o', 'wide')).text;
    const timeline = await ask(replayCommand, folder, '-o', 'wide');
    expect(timeline.text).toMatch(/00:03:00.000Z +notify +cyrus\/ntfy\[0\] +shift/);
    expect(await shown('--set', 'route.repeat_interval=9h')).not.toMatch(/only [AB].*Your shifts/);
    expect(await shown('--set', 'people.cyrus.shift_notice=null')).toMatch(/only A.*Your shifts/);
  });

  test.each(['00:01:30', '00:04:00'])('survives a redacted export from %s', async (clock) => {
    const own = await recorded(edited());
    const out = path.join(await temporaryFolder(), 'export');
    const from = `2026-01-05T${clock}Z`;
    expect((await ask(exportCommand, own, '--from', from, '--redact', '--out', out)).code).toBe(0);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    const states: string[] = [];
    for (const at of [from, '2026-01-05T00:05:00Z'])
      states.push(
        JSON.stringify(
          await stateAt(opened.recording, { kind: 'time', at: Date.parse(at) + 30_000 }),
        ),
      );
    expect(states.join()).not.toMatch(/anabel|benedict|cyrus|frontline/);
    expect(states[1]).toContain('"lost":28');
  });
});

describe('a request for the next step, and a page by hand', () => {
  const PAGE = ['alertname', 'TocsinPage', 'id', 'a1', 'to', 'cyrus'];
  function byHand(): Scenario {
    const scenario = ack(
      scenarioWith(FILE).push({ alertname: 'Disk' }).at('1:00'),
      'Disk',
      'anabel',
    );
    const request = { alerts: [keyOf('Disk')], author: 'anabel', before: scenario.log.length };
    scenario.at('3:00').append({ kind: 'escalate', ...request });
    const page = { labels: PAGE, to: 'cyrus', summary: 'classified', author: 'benedict' };
    scenario.at('4:00').append({ kind: 'page', ...page });
    return scenario
      .at('6:30')
      .append({ kind: 'closePage', fingerprint: fingerprint(PAGE) })
      .at('8:00');
  }

  test('are in explain and in the report', async () => {
    const folder = await recorded(byHand());
    expect((await ask(explainCommand, folder, 'Disk')).text).toMatch(
      /anabel asked for the next escalation step[^]*it escalated to benedict/,
    );
    const { text } = await ask(explainCommand, folder, 'TocsinPage');
    expect(text).toMatch(/benedict paged cyrus[^]*it went to cyrus[^]*to cyrus was closed/);
    expect(text).not.toContain('no channels');
    const report = await ask(reportCommand, folder, '-o', 'json');
    expect(reportSchema.parse(JSON.parse(report.text)).onCall?.map(({ what }) => what)).toEqual(
      expect.arrayContaining(['escalate', 'page', 'close']),
    );
  });

  test('take effect in a what-if', async () => {
    const change = ['--set', 'route.group_interval=4m', '-o', 'json'];
    const { text } = await ask(whatIfCommand, await recorded(byHand()), ...change);
    const { people = [] } = whatIfSchema.parse(JSON.parse(text));
    expect(people.map(({ a, b, name }) => `${name} ${a} ${b}`)).toEqual(
      expect.arrayContaining(['benedict 1 1', 'cyrus 1 1']),
    );
  });

  test.each(['00:02:00', '00:05:00'])('survive a redacted export from %s', async (clock) => {
    const own = await recorded(byHand());
    const out = path.join(await temporaryFolder(), 'export');
    const from = ['--from', `2026-01-05T${clock}Z`];
    expect((await ask(exportCommand, own, ...from, '--redact', '--out', out)).code).toBe(0);
    const replay = async (folder: string) =>
      (await ask(replayCommand, folder, ...from, '-o', 'json')).text;
    const kinds = (text: string) =>
      replaySchema.parse(JSON.parse(text)).moments.map(({ what }) => what);
    const redacted = await replay(out);
    expect(kinds(redacted)).toEqual(kinds(await replay(own)));
    expect(redacted).not.toMatch(/anabel|benedict|cyrus|classified/);
  });
});

describe('tocsin test', () => {
  const run = async (tests: string, source = FILE) =>
    ask(
      testCommand,
      await fileWith(`config: ${await fileWith(source)}\ntests:\n${tests}`, 'tests.yml'),
    );
  const DISK = 'alerts: [{at: 0s, labels: {alertname: Disk}}]';

  test('runs steps, ladders and acknowledgements in virtual time', async () => {
    const { code, text } = await run(`
- name: an acknowledgement expires
  ${DISK}
  people: [{at: 5m, ack: 'alertname="Disk"', by: anabel, for: 11m}, {at: 1m, ack: 'alertname="Other"'}]
  end: 29m
  expect:
    pages:
      - {to: anabel, at: 0s, reason: escalation step}
      - {to: anabel, at: 2m}
      - {to: anabel, at: 18m}
      - {to: anabel, at: 16m}
      - {to: benedict, at: 26m, firing: [Disk]}
    withheld: [{to: chatroom, by: every alert is acknowledged, alerts: [Disk]}]`);
    expect(code === 0 ? 'passed' : text).toBe('passed');
  });

  test('gives the pages that the on-call guide states for its example', async () => {
    const manual = readFileSync(
      new URL('../../../docs/guides/on-call.md', import.meta.url),
      'utf8',
    );
    const start = 'start: 2026-03-03T03:00:00Z';
    const [first, second] = ['node-1', 'node-2'].map(
      (host) => `labels: {alertname: HostDown, severity: critical, host: ${host}}`,
    );
    const ack = `ack: 'alertname="HostDown"', by: ana`;
    const tests = `
- name: nobody answers
  ${start}
  alerts: [{at: 0s, ${first}}]
  end: 46m
  expect:
    pages:
      - {to: team, at: 30s}
      - {to: ana, at: 30s}
      - {to: ana, at: 5m30s}
      - {to: ben, at: 15m30s}
      - {to: ben, at: 20m30s}
      - {to: ana, at: 45m30s}
- name: the channel is told who has the alert
  ${start}
  alerts: [{at: 0s, ${first}}]
  people: [{at: 2m, ${ack}}]
  end: 20m
  expect: {pages: [{to: team, at: 30s}, {to: team, at: 2m, reason: acknowledged}]}
- name: a warning
  ${start}
  alerts: [{at: 0s, labels: {alertname: Disk, severity: warning}}]
  end: 5h
  expect:
    pages: [{to: ana, at: 30s}, {to: ana, at: 4h30s}]
    none: [{to: 'ana/twilio[0]'}, {to: 'ana/twilio[1]'}, {to: ben}]
- name: an alert without a severity pages, and Watchdog does not
  ${start}
  alerts: [{at: 0s, labels: {alertname: Watchdog, severity: none}}, {at: 1m, labels: {alertname: Odd}}]
  end: 3m
  expect: {pages: [{to: 'ana/twilio[0]', at: 1m30s, firing: [Odd]}]}
- name: a held host pages when the hold ends
  ${start}
  alerts: [{at: 0s, ${first}}, {at: 3m, ${second}}]
  people: [{at: 2m, ${ack}}]
  end: 65m
  expect:
    pages:
      - {to: ana, at: 30s}
      - {to: ana, at: 5m30s, reason: covered by acknowledgement}
      - {to: ana, at: 62m, reason: escalation step}
    none: [{to: 'ana/twilio[1]'}, {to: ben}]
- name: a held host is acknowledged by hand
  ${start}
  alerts: [{at: 0s, ${first}}, {at: 3m, ${second}}]
  people: [{at: 2m, ${ack}}, {at: 6m, ${ack}}]
  end: 65m
  expect: {pages: [{to: ana, at: 30s}, {to: ana, at: 5m30s}]}
- name: an alert that returns pages again, and climbs after 15 minutes of firing
  ${start}
  alerts: [{at: 0s, for: 3m, ${first}}, {at: 23m, ${first}}]
  end: 36m
  expect:
    pages: [{to: 'ana/twilio[0]', at: 30s}, {to: 'ana/twilio[0]', at: 23m30s}, {to: ben, at: 35m30s}]
- name: an acknowledgement with a duration survives a recovery
  ${start}
  alerts: [{at: 0s, for: 3m, ${first}}, {at: 23m, ${first}}]
  people: [{at: 2m, ${ack}, for: 2h}]
  end: 2h3m
  expect: {pages: [{to: 'ana/twilio[0]', at: 30s}, {to: 'ana/twilio[0]', at: 2h2m}]}`;
    const { code, talk, text } = await run(tests, /```yaml\n([^`]*)/.exec(manual)?.[1]);
    expect(code === 0 ? 'passed' : talk + text).toBe('passed');
  });

  test('runs fallbacks and digests', async () => {
    const { code, text } = await run(
      `
- name: fallback
  ${DISK}
  receivers: {chatroom: {down: [0s, 9m]}}
  expect: {pages: [{to: mailbox, at: 1m, reason: fallback}]}
- name: digest
  alerts: [{at: 0s, labels: {alertname: Disk}}, {at: 1m, labels: {alertname: Load}}]
  expect:
    pages: [{to: chatroom, at: 0s}, {to: chatroom, at: 5m, reason: digest, firing: [Load]}]
    withheld: [{to: chatroom, by: held for the digest}]`,
      PROMISING,
    );
    expect(code === 0 ? 'passed' : text).toBe('passed');
  });

  test('says why somebody was not reached', async () => {
    const { code, text } = await run(
      `
- name: wrong
  ${DISK}
  people: [{at: 5m, ack: 'alertname="Disk"', by: anabel}]
  expect: {pages: [{to: benedict, at: 10m}, {to: mailbox}]}`,
      PROMISING,
    );
    expect(text).toContain('benedict was not reached: anabel acknowledged first');
    expect(text).toContain('it is the fallback of chatroom, which has missed no deadline');
    expect(code).toBe(1);
  });

  test('says that the step of an absent person went to the cover', async () => {
    const { text } = await run(
      `
- name: away
  ${DISK}
  absences: [{person: benedict, cover: cyrus}]
  expect: {pages: [{to: benedict, at: 10m}]}`,
    );
    expect(text).toContain('benedict was not reached: step 2 went to the cover cyrus');
  });

  test('refuses two actions in one item', async () => {
    const { code, talk } = await run(
      `- {name: a, people: [{at: 1m, ack: 'a="b"', silence: 'a="b"'}], expect: {none: [{}]}}`,
    );
    expect(talk).toMatch(/silence.*ack|ack.*silence/);
    expect(code).toBe(2);
  });

  test('--record keeps acknowledgements', async () => {
    const folder = await recorded(NIGHT, [8]);
    const file = path.join(await temporaryFolder(), 'night.yml');
    await ask(testCommand, '--record', folder, '--from', '2026-01-05T00:00:00Z', file);
    const text = await readFile(file, 'utf8');
    expect(text).toContain(`{at: 4m, ack: alertname="Disk", for: 8h, by: anabel}`);
    expect(text.match(/to: benedict, at: \w+.*reason: escalation step/g)).toHaveLength(1);
    expect((await ask(testCommand, file)).code).toBe(0);
  });
});
