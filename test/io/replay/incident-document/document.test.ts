/** The document of an incident, and its timeline. */

import { expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { reportCommand } from '../../../../src/io/cli/history/report.ts';
import { incidentMarkdown } from '../../../../src/io/service/api/incident-markdown.ts';
import { ack, end, fingerprintOf, MINUTE, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { ask, configOf, recorded, scenarioWith } from '../incident.ts';
import { acknowledge, COMPANY, company, down } from '../incidents/company.ts';
import { documentOf, idOf, linesOf, oneAlert } from './opening.ts';

const ANY = 2 ** 40;
const UTC = { zone: null, url: 'https://tocsin.example' };

function note(
  scenario: Scenario,
  alerts: readonly object[],
  text: string,
  author = 'ana',
): Scenario {
  return scenario.append({
    kind: 'note',
    alerts: alerts.map(fingerprintOf),
    author,
    text,
    before: ANY,
  });
}

/** Sixty hosts are down from 00:01 to 00:19, and two more from 00:04 on. One of ana's channels fails at first. */
function storm(): Scenario {
  const scenario = company().answers('ana/webhook[1]', 503, 503, 503, 'ok').at('1:00');
  const hosts = Array.from({ length: 62 }, (_, i) => down(`h${i}`));
  const push = (some: typeof hosts, endsAt: number) =>
    scenario.append({
      kind: 'alerts',
      source: 'test',
      alerts: some.map((labels) => ({
        labels: labelsFrom(Object.entries(labels)),
        annotations: [],
        startsAt: 0,
        endsAt,
        generatorUrl: '',
      })),
    });
  const alerts = hosts.slice(0, 60).map(fingerprintOf);
  push(hosts.slice(0, 60), 0).at('1:26');
  scenario.append({
    kind: 'ack',
    alerts,
    author: 'ana',
    comment: '',
    durationMs: null,
    before: ANY,
  });
  note(scenario.at('3:00'), hosts.slice(0, 60), 'Rolled back release 412').at('4:00');
  push(hosts.slice(60), 0).at('19:00');
  return push(hosts, scenario.now).wait('1h');
}

it('writes the postmortem of one alert', async () => {
  const markdown = incidentMarkdown(await documentOf(oneAlert()), {
    ...UTC,
    zone: { name: 'Europe/Berlin', offsetAt: () => 3_600_000 },
  });

  await expect(markdown).toMatchFileSnapshot('one-alert.txt');
});

it('tells a storm once, in about 60 lines', async () => {
  const incident = await documentOf(storm());

  expect(incident).toMatchObject({
    alertCount: 62,
    firingCount: 62,
    firing: [],
    notes: { length: 1 },
  });
  await expect(incidentMarkdown(incident, UTC)).toMatchFileSnapshot('storm.txt');
});

it('tells a flap in one line, and merges the pages of each step', async () => {
  const scenario = company().at('1:00');
  for (let i = 0; i < 6; i++) end(scenario.push(down('h1')).wait('4m'), down('h1')).wait('4m');

  const incident = await documentOf(scenario.push(down('h1')).wait('2m'));

  expect(incident).toMatchObject({
    firingCount: 7,
    ending: null,
    firing: [fingerprintOf(down('h1'))],
  });
  expect(linesOf(incident)).toMatchInlineSnapshot(`
    [
      "01:00 the alert fired",
      "01:00 ana was paged by webhook and webhook 2, 7 times",
      "05:00 the alert flapped: it ended and fired again 6 times",
      "07:00 ana was told that the alert had ended",
      "19:00 ben was paged by webhook, 5 times (step 2)",
      "23:00 ben was told that the alert had ended",
    ]
  `);
  expect(incidentMarkdown(incident, UTC)).toMatch(
    /The alert fired 7 times.* Nobody acknowledged.* it still fired/,
  );
});

it('tells the messages about an end after which the alert has returned', async () => {
  const scenario = end(company().at('1:00').push(down('h1')).at('4:00'), down('h1'));
  end(scenario.at('15:00').push(down('h1')).at('18:00'), down('h1')).wait('1h');

  const lines = linesOf(await documentOf(scenario));

  expect(lines.filter((line) => /resolved|again|told/.test(line))).toMatchInlineSnapshot(`
    [
      "04:00 the alert resolved",
      "07:00 ana was told that the alert had ended",
      "15:00 the alert fired again",
      "18:00 the alert resolved",
      "21:00 ana was told of the end",
    ]
  `);
});

it('lists a responder apart, and changes no figure for the responder', async () => {
  const [alone, helped] = await Promise.all(
    [false, true].map((isHelped) => {
      const scenario = company().at('1:00').push(down('h1')).at('2:00');
      const labels = { alertname: 'TocsinPage', id: '1', incident: idOf(down('h1')), to: 'ben' };
      const page = {
        labels: labelsFrom(Object.entries(labels)),
        to: 'ben',
        summary: 'Help',
        author: 'ana',
      };
      if (isHelped)
        acknowledge(scenario.append({ kind: 'page', ...page }).at('3:00'), labels, 'ben');
      return documentOf(end(scenario.at('5:00'), down('h1')).wait('1h'));
    }),
  );

  expect(helped?.responders).toMatchObject([
    { to: 'ben', askedBy: 'ana', summary: 'Help', paged: ['ben'], acknowledged: { by: 'ben' } },
  ]);
  expect({
    ...helped,
    responders: [],
    timeline: helped?.timeline.filter(({ what }) => what !== 'responder'),
  }).toEqual(alone);
  expect(linesOf(helped!)).toEqual(
    expect.arrayContaining([
      '02:00 ana asked ben for help',
      '03:00 ben answered the request for help',
    ]),
  );
});

it('lists the cancellation of a request for help', async () => {
  const labels = { alertname: 'TocsinPage', id: '1', incident: idOf(down('h1')), to: 'ben' };
  const page = {
    labels: labelsFrom(Object.entries(labels)),
    to: 'ben',
    summary: 'Help',
    author: 'ana',
  };
  const scenario = company()
    .at('1:00')
    .push(down('h1'))
    .at('2:00')
    .append({ kind: 'page', ...page });

  scenario
    .at('3:00')
    .append({ kind: 'closePage', fingerprint: fingerprintOf(labels), closedBy: 'ana' });

  const document = await documentOf(end(scenario.at('5:00'), down('h1')).wait('1h'));
  expect(linesOf(document)).toContain('03:00 ana cancelled the request for help to ben');
});

it('has lines for holds, expired acknowledgements, reassignments, silences and relevant reloads', async () => {
  const reload = (scenario: Scenario, source: string) =>
    scenario.append({
      kind: 'config',
      origin: 'tocsin.yml',
      source,
      externalUrl: null,
      config: configOf(source),
    });
  const scenario = company().at('0:30').silence('s-0', ['host="h3"'], { until: '9:00:00' });
  scenario.at('1:00').push(down('h1')).push(down('h3')).push({ alertname: 'Other' }).at('2:00');
  ack(scenario, down('h1'), 'ana', 5 * MINUTE)
    .at('3:00')
    .push(down('h2'));
  reload(scenario.at('4:00'), COMPANY.replace('wait: 4h', 'wait: 5h'));
  reload(
    scenario.at('5:00'),
    COMPANY.replace('wait: 4h', 'wait: 5h').replace('wait: 30m', 'wait: 40m'),
  );
  scenario.at('12:00').silence('s-1', ['host="h2"'], { until: '14:00' });
  scenario.silence('s-2', ['alertname="Other"'], { until: '14:00' }).at('15:00');
  const alerts = [down('h1'), down('h2')].map(fingerprintOf);
  scenario.append({ kind: 'reassign', alerts, to: 'help-desk', author: 'ana', before: ANY });

  expect(linesOf(await documentOf(scenario.wait('4m')))).toMatchInlineSnapshot(`
    [
      "00:30 before the incident, alice silenced host="h3", until 2026-01-05T09:00:00.000Z",
      "01:00 Down on h1 fired",
      "01:00 ana was paged by webhook and webhook 2",
      "02:00 ana acknowledged Down on h1",
      "03:00 Down on h2 fired",
      "04:00 Down on h2 is held, because ana acknowledged a similar alert",
      "04:00 ana was notified by webhook and webhook 2",
      "05:00 the configuration was reloaded: escalation ops: step 2 now waits 40m instead of 30m",
      "07:00 the acknowledgement of ana expired (Down on h1)",
      "07:00 the hold under the acknowledgement of ana ended (Down on h2)",
      "07:00 ana was paged by webhook and webhook 2",
      "12:00 alice silenced Down on h2, until 2026-01-05T00:14:00.000Z",
      "14:00 the silence of alice ran out (Down on h2)",
      "15:00 ana reassigned 2 alerts to help-desk",
      "15:00 tickets was notified by webhook",
    ]
  `);
});

it('names the alert that has inhibited a member', async () => {
  const rule = `inhibit_rules: [{source_matchers: ['alertname="Outage"'], target_matchers: ['alertname="Down"']}]`;
  const scenario = scenarioWith(COMPANY + rule)
    .at('0:10')
    .push({ alertname: 'Outage' });

  const incident = await documentOf(scenario.at('1:00').push(down('h1')).wait('10m'));

  expect(linesOf(incident)).toEqual([
    '01:00 the alert fired',
    '01:00 the alert was inhibited by Outage',
  ]);
});

it('tells two inhibitions apart, so that the time between them does not look muted', async () => {
  const rule = `inhibit_rules: [{source_matchers: ['alertname="Outage"'], target_matchers: ['alertname="Down"']}]`;
  const outage = { alertname: 'Outage' };
  const scenario = scenarioWith(COMPANY + rule);
  end(scenario.at('0:10').push(outage).at('1:00').push(down('h1')).at('8:00'), outage);

  const { timeline } = await documentOf(scenario.at('30:00').push(outage).wait('10m'));

  expect(timeline.filter(({ what }) => what === 'muted')).toHaveLength(2);
});

it('tells no hold of the alerts that a person acknowledges one by one', async () => {
  const hosts = ['h1', 'h2', 'h3'].map(down);
  const scenario = company().at('1:00');
  for (const host of hosts) scenario.push(host);
  for (const host of hosts) acknowledge(scenario.wait('1s'), host, 'ana');

  expect(linesOf(await documentOf(scenario)).slice(2)).toEqual(['01:01 ana acknowledged 3 alerts']);
});

it('never tells an expiry as a recovery', async () => {
  const scenario = company().at('1:00').push(down('h1'), { until: '5:00' }).push(down('h2'));

  const incident = await documentOf(end(scenario.at('9:00'), down('h2')).wait('1h'));

  expect([incident.ending, incident.endings]).toEqual(['expired', { expired: 1, resolved: 1 }]);
  expect(linesOf(incident)).toMatchInlineSnapshot(`
    [
      "01:00 2 alerts fired",
      "01:00 ana was paged by webhook and webhook 2, 2 times",
      "09:00 Down on h2 resolved",
      "11:00 ben was paged by webhook (step 2)",
      "41:00 Down on h1 expired without a recovery, because nothing had renewed it",
      "43:00 ana and ben were told of the end",
    ]
  `);
  const markdown = incidentMarkdown(incident, UTC);
  expect(markdown).toContain('the problem may have remained: 1 alert expired without a recovery');
  expect(markdown).not.toContain('The incident resolved');
});

it('names a place once, although each level of its check has an alert', async () => {
  const scenario = scenarioWith(
    `${COMPANY}checks: [{name: Hot, series: 'cpu.*', above: {minor: 80, critical: 90}}]`,
  );
  scenario.at('1:00').reading('cpu.a', 85).at('3:00').reading('cpu.a', 95).wait('1m');

  const labels = { alertname: 'Hot', series: 'cpu.a', severity: 'minor' };

  expect(await documentOf(scenario, labels)).toMatchObject({
    title: 'Hot on cpu.a',
    alertCount: 2,
  });
});

it.for([
  ['resolved', 'The incident resolved at'],
  ['replaced', 'the problem may have remained'],
] as const)(
  'words the end after a rise of the severity, if the last alert was %s',
  async ([ending, words]) => {
    const endings = ending === 'resolved' ? { replaced: 1, resolved: 1 } : { replaced: 2 };
    const incident = { ...(await documentOf(oneAlert())), alertCount: 2, ending, endings };

    expect(incidentMarkdown(incident, UTC)).toContain(words);
  },
);

it('does not say that nobody was paged if a receiver was notified', async () => {
  const pager = "{name: pager, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}";
  const scenario = scenarioWith(`route: {receiver: pager}\nreceivers: [${pager}]`);

  const incident = await documentOf(scenario.at('1:00').push(down('h1')).wait('2m'));

  expect(incidentMarkdown(incident, UTC)).toContain('The timeline says who was notified.');
});

it('gives the start of the breach, and the links that are web addresses', async () => {
  const annotations = `{runbook_url: 'https://wiki.example/a b', dashboard: 'javascript:alert(1)'}`;
  const scenario = scenarioWith(
    `${COMPANY}checks: [{name: Hot, series: cpu, above: 90, for: 30s, annotations: ${annotations}}]`,
  );

  const incident = await documentOf(scenario.at('0:40').reading('cpu', 97).at('2:00'), {
    alertname: 'Hot',
    series: 'cpu',
  });

  expect(incident).toMatchObject({
    breachedAt: '2026-01-05T00:00:40.000Z',
    links: [{ kind: 'runbook', url: 'https://wiki.example/a%20b' }],
    timeline: { 0: { text: 'the alert fired, at a value of 97' } },
  });
  expect(incidentMarkdown(incident, UTC)).toContain('| 00:01:10 | The first alert fired | 30s |');
});

it('leaves out the middle of a long timeline, and says so', async () => {
  const scenario = company().at('1:00').push(down('h1'));
  for (let i = 0; i < 60; i++) ack(scenario.wait('2m'), down('h1'), 'ana', MINUTE);

  const { timeline } = await documentOf(end(scenario, down('h1')));

  expect(timeline).toHaveLength(101);
  expect(timeline[70]).toMatchObject({
    what: 'omitted',
    text: expect.stringMatching(/^\d+ lines are left out/),
  });
  expect(timeline.at(-1)?.text).toBe('the alert resolved');
});

it('has the same alerts, people and times from the thin journal of a storm', async () => {
  const { timeline: _, ...whole } = await documentOf(oneAlert());

  expect(await documentOf(oneAlert(), down('h1'), { dayBytesMax: 1 })).toMatchObject(whole);
});

it('keeps labels and notes as text in Markdown', async () => {
  const hostile = '<img src=x>|[a](http://x) `b` *c*\n# d\u001b[2J\u202e';
  const labels = { alertname: `- ${hostile}`, host: hostile };
  const scenario = note(
    company().at('1:00').push(labels).at('2:00'),
    [labels],
    `${hostile}\n\n\`\`\``,
    '# eve|',
  );

  const markdown = incidentMarkdown(await documentOf(scenario.wait('1m'), labels), {
    zone: null,
    url: "https://t.example/a'b>",
  });

  const lines = markdown.split('\n');
  expect(lines.filter((line) => /^[#\-`]/.test(line)).map((line) => line.slice(0, 6))).toEqual([
    '# - \\<',
    '## Wha',
    '## Who',
    '## Whe',
    '## Not',
    '## Tim',
    '## Ale',
    '## Ful',
    '```sh',
    '```',
  ]);
  expect(markdown).not.toMatch(/(?<!\\)(<img|\[a\]|`b|\*c)|[^\P{Cc}\n]|\u202e/u);
  expect(lines).toContain('At 00:02:00, \\# eve\\| wrote:');
  expect(markdown).toContain(`--url 'https://t.example/a%27b>'`);
  expect(markdown).toContain(
    `(<https://t.example/a'b%3E/#/incidents/${idOf(labels, START + MINUTE)}>)`,
  );
});

it('shows a range for alerts that fire or resolve within one minute', async () => {
  const scenario = company().at('1:00').push(down('h1')).at('1:50').push(down('h2'));
  end(end(scenario.at('5:00'), down('h1')).at('5:45'), down('h2')).wait('1h');

  const markdown = incidentMarkdown(await documentOf(scenario), UTC);

  expect(markdown).toContain('| 00:01:00 to 00:01:50 | 2 alerts fired |');
  expect(markdown).toContain('| 00:05:00 to 00:05:45 | 2 alerts resolved |');
});

it.for([
  ['escalated', { kind: 'escalate' }, ', 3m after the page'],
  // The reassignment still holds when the alert returns, so ana gets no second page.
  ['reassigned', { kind: 'reassign', to: 'help-desk' }, ''],
] as const)(
  'counts it as an answer that ana %s, and times each answer from its own page',
  async ([kind, command, delay]) => {
    const scenario = company().at('1:00').push(down('h1')).at('9:00');
    scenario.append({
      ...command,
      alerts: [fingerprintOf(down('h1'))],
      author: 'ana',
      before: ANY,
    });
    end(acknowledge(scenario.at('10:00'), down('h1'), 'ben').at('20:00'), down('h1'));
    acknowledge(scenario.at('45:00').push(down('h1')).at('48:00'), down('h1'), 'ana');

    expect(incidentMarkdown(await documentOf(scenario), UTC)).toContain(
      `| ${kind} at 00:09:00, 8m after the page; acknowledged at 00:48:00${delay} |`,
    );
  },
);

/** Both channels of ana answer their first `failures` requests with an error. */
function failing(failures: number): Scenario {
  const errors = Array.from({ length: failures }, () => 503);
  const scenario = company();
  for (const channel of [0, 1]) scenario.answers(`ana/webhook[${channel}]`, ...errors, 'ok');
  return scenario.at('1:00').push(down('h1'));
}

it('says that a person could not be reached, and not that nobody was paged', async () => {
  const incident = await documentOf(end(failing(500).at('2:00'), down('h1')).wait('5m'));

  const markdown = incidentMarkdown(incident, UTC);

  expect(markdown).toContain(
    'Paging failed: ana could not be reached (the first attempt failed at 00:01:00).',
  );
  expect(markdown).toContain(
    '| ana | could not be reached (the first attempt failed at 00:01:00) | none |',
  );
  expect(markdown).toContain('| 00:01:00 | Attempts to reach ana began to fail | 0s |');
});

it('shows the time of the failed attempts as a stage if a retry succeeds', async () => {
  const markdown = incidentMarkdown(await documentOf(failing(8).at('9:00')), UTC);

  expect(markdown).toMatch(
    /Paging failed: ana could not be reached from 00:01:00 to 00:0\d:\d\d\./,
  );
  expect(markdown).toMatch(/ana began to fail \| 0s \|\n.* The first page got through \| [1-9]/);
});

it('keeps the lines of a note', async () => {
  const scenario = company().at('1:00').push(down('h1')).at('2:00');

  const incident = await documentOf(note(scenario, [down('h1')], 'Steps:\r\n1. Drain\n2. Restart'));

  expect(incidentMarkdown(incident, UTC)).toMatch(
    /ana wrote:\n\n> Steps: {2,}\n> 1\. Drain {2}\n> 2\. Restart {2}\n/,
  );
});

it('tells all short outages in one sentence', async () => {
  const scenario = company().at('1:00').push(down('h1'));
  for (const span of ['2s', '3s', '2m', '2s']) scenario.wait('1m').dies().wait(span).leads('n2');

  const markdown = incidentMarkdown(await documentOf(scenario.wait('1m')), UTC);

  expect(markdown.match(/^Tocsin recorded nothing.*/gm)).toEqual([
    expect.stringContaining('(2m)'),
    'Tocsin recorded nothing during 3 short outages, of 7s in all.',
  ]);
});

it('lists the reloads and silences of the hour before, such as the mark of a deploy', async () => {
  const deploy = (comment: string) => {
    const matchers = [{ name: 'deploy', op: '=', value: 'shop' }] as const;
    const times = { startsAt: scenario.now, endsAt: scenario.now + MINUTE };
    const about = { matchers, createdBy: 'ci', comment, annotations: [] };
    scenario.append({ kind: 'silence', id: '', freshId: `s-${scenario.now}`, ...times, ...about });
  };
  const scenario = company().at('10:00');
  deploy('shop 1.41');
  scenario
    .at('30:00')
    .config(configOf(COMPANY.replace('wait: 30m', 'wait: 40m')))
    .at('1:19:30');
  deploy('shop 1.42');
  const firedAt = scenario.at('1:20:00').push(down('h1')).now;

  const { text } = await ask(
    reportCommand,
    await recorded(scenario.wait('5m')),
    idOf(down('h1'), firedAt),
  );

  expect(/## Timeline[^#]*/.exec(text)?.[0]).toMatchInlineSnapshot(`
    "## Timeline

    | Time | Event |
    |---|---|
    | 00:30:00 | before the incident, the configuration was reloaded: escalation ops: step 2 now waits 40m instead of 30m |
    | 01:19:30 | before the incident, ci silenced deploy="shop", until 01:20:30: shop 1.42 |
    | 01:20:00 | the alert fired |
    | 01:20:00 | ana was paged by webhook and webhook 2 |

    "
  `);
});
