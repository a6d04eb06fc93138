/** What a bundle says, and what its code and its link answer. */

import { describe, expect, test } from 'vitest';
import { labelValue } from '../../../../../src/commands/labels.ts';
import { entries, get } from '../../../../../src/projections/fold/state/store/table.ts';
import { NOON } from '../../http/harness.ts';
import { ANA, EXTERNAL, PhoneHarness } from './phone-harness.ts';

/** Five single pages have used up ana's allowance. Then these alerts fire, and a minute passes. */
async function bundled(alerts: readonly object[], keys = '', answered = 'V-Z') {
  const phone = await PhoneHarness.open(keys);
  for (const name of 'VWXYZ') await phone.fire(name);
  const acked = await phone.harness.post('/tocsin/v1/acks', {
    filter: `{alertname=~"[${answered}]"}`,
    author: 'x',
  });
  expect(acked.status).toBe(200);
  const endsAt = new Date(NOON + 100 * 3_600_000).toISOString();
  await phone.harness.post(
    '/api/v2/alerts',
    alerts.map(({ summary = 'no answer to <ping>', ...labels }) => ({
      labels,
      annotations: { summary },
      endsAt,
    })),
  );
  await phone.notify();
  phone.harness.clock.advance(60_000);
  await phone.notify();
  const text = phone.twilio.textsTo(ANA).at(-1) ?? '';
  const acknowledged = async () => (await phone.acks()).filter((each) => !/^[V-Z]/.test(each));
  return { phone, text, acknowledged, path: /\/ack\/\w+/.exec(text)?.[0] ?? '' };
}

const HOSTS = ['h1', 'h2', 'h3', 'h4'].map((host) => ({
  alertname: 'HostDown',
  severity: 'critical',
  host,
}));
const SEVEN_SETS = [
  ...HOSTS,
  ...['One', 'Two', 'Three', 'Four'].map((alertname) => ({ alertname, severity: 'critical' })),
  ...['Slow', 'Late'].map((alertname) => ({ alertname, severity: 'warning' })),
];

const post = (phone: PhoneHarness, path: string, form: Record<string, string> = {}) =>
  phone.harness.request(path, { method: 'POST', body: new URLSearchParams(form) });

describe('the text of a bundle', () => {
  test('gives the number of alerts, and names and counts each set', async () => {
    const { text } = await bundled([
      ...HOSTS,
      { alertname: 'DatabaseDown', severity: 'critical', host: 'db-1' },
    ]);
    expect(
      text
        .replace(/\w{54}/, 'TOKEN')
        .replace(/\d{6}/, 'CODE')
        .split('\n'),
    ).toEqual([
      'FIRING (5)',
      'DatabaseDown on db-1 (critical): no answer to <ping>',
      expect.stringMatching(
        /^4 alerts: HostDown on h\d, h\d, h\d and 1 more \(critical\): no answer/,
      ),
      `Ack: ${EXTERNAL}/ack/TOKEN`,
      'Reply CODE to acknowledge',
    ]);
  });

  test('names all five sets however long their names are', async () => {
    const names = [1, 2, 3, 4, 5].map((i) => `Alert${i}${'x'.repeat(60)}`);
    const { text } = await bundled(names.map((alertname) => ({ alertname })));
    for (const name of names) expect(text).toContain(name);
  });

  test('names the environment of the alerts of an intake', async () => {
    const { text } = await bundled(
      [
        ['zabbix', 'prod'],
        ['zabbix', 'prod'],
        ['nagios', 'staging'],
      ].map(([intake, env], i) => ({ alertname: intake, intake, intake_id: `web-${i}`, env })),
    );
    expect(text).toContain('1 alert in staging: no answer');
    expect(text).toContain('2 alerts in prod such as no answer');
  });

  test('names a rare problem of an intake that is in a storm', async () => {
    const summaries = [...Array(40).keys()].map((i) => `Host is unreachable on web-${i}`);
    const problems = [...summaries, 'Payment database is corrupt'].map((summary, i) => ({
      alertname: 'zabbix',
      intake: 'zabbix',
      intake_id: `z${i}`,
      summary,
    }));
    const { text } = await bundled([...problems, { alertname: 'B' }]);
    expect(text).toMatch(/\nPayment database is corrupt.*\n40 alerts such as Host is unreachable/);
  });

  test('does not let one problem in many namespaces hide another problem', async () => {
    const pods = [...Array(30).keys()].map((i) => ({ alertname: 'PodDown', namespace: `n${i}` }));
    const payments = ['pay-1', 'pay-2'].map((host) => ({ alertname: 'PaymentsFailing', host }));
    const { text } = await bundled([...pods, ...payments]);
    expect(text).toContain('2 alerts: PaymentsFailing');
    expect(text).toContain('26 more alerts firing');
  });

  test('names the job of each line, also on its page, and its code answers no other job', async () => {
    const jobs = ['wiki', 'blog', 'mail', 'shop', 'login', 'search', 'maps', 'checkout'];
    const { acknowledged, path, phone, text } = await bundled([
      ...jobs.map((job, i) => ({ alertname: 'ServiceDown', job, instance: `app-${i}:8080` })),
      { alertname: 'B' },
    ]);
    const named = jobs.filter((job) => text.includes(`:8080 (${job})`));
    expect(named).toHaveLength(4);
    expect(text).toContain('4 more alerts firing');
    const page = (await phone.harness.get(path)).text;
    for (const job of jobs) expect(page).toContain(`(${job})`);
    await phone.lead();
    await phone.text(ANA, phone.twilio.codeOf(ANA));
    expect(await acknowledged()).toHaveLength(5);
  });

  test('of a call says what a key leaves out', async () => {
    const { phone } = await bundled(SEVEN_SETS, 'type: call');
    const { twiml } = phone.twilio.calls.at(-1);
    expect(twiml).toContain('10 alerts are firing.');
    expect(twiml).toContain('2 more alerts firing, which a key does not cover.');
  });
});

const ofIntake = (summaries: readonly string[], more = {}) =>
  summaries.map((summary, i) => ({
    alertname: 'zabbix',
    intake: 'zabbix',
    intake_id: `z${i}`,
    summary,
    ...more,
  }));

/** Returns the summaries of the alerts that the latest bundle's code, key or button answers. */
function covered({ state }: PhoneHarness): readonly string[] {
  const [, bundle] = [...entries(state.notifications)].find(([, row]) => row.carries) ?? [];
  return bundle.firing.map((each) => labelValue(get(state.alerts, each).annotations, 'summary'));
}

describe('a bundle answers only the problems that its lines name', () => {
  const OTHERS = ['One', 'Two', 'Three', 'Four'].map((alertname) => ({ alertname }));
  const STORM = [
    ...ofIntake([...Array(8).fill('Host is unreachable'), 'Database is corrupt']),
    ...OTHERS,
  ];
  const five = (text: string) => ofIntake('ABCDE'.split('').map((letter) => `${text} ${letter}!`));

  test('if a storm at an intake has another problem in it', async () => {
    const { acknowledged, phone, text } = await bundled(STORM);
    expect(text).toMatch(/Database is corrupt[^]*8 more alerts firing/);
    await phone.lead();
    expect(await phone.text(ANA, phone.twilio.codeOf(ANA))).toContain('8 other alerts keep');
    expect(await acknowledged()).toHaveLength(5);
  });

  test('and so does the button of a set on its page', async () => {
    const { acknowledged, path, phone } = await bundled(STORM);
    const part = /part=([\w-]+)">8 alerts/.exec((await phone.harness.get(path)).text)?.[1] ?? '';
    await post(phone, path, { part });
    expect(await acknowledged()).toHaveLength(8);
  });

  test.for([
    ['Disk of db1 is 91% full', 'Disk of db22 is 99.5% full', 1],
    ['db1: error 500', 'db22: error 404', 2],
    ['S3 is down', 'EC2 is down', 2],
    [`${'x'.repeat(170)} is slow`, `${'x'.repeat(170)} is lost`, 2],
  ] as const)(
    'where summaries differ in more than the host and measurements: case %#',
    async ([a, b, count]) => {
      const alerts = ofIntake([a, b]).map((each, i) => ({ ...each, host: ['db1', 'db22'][i] }));
      const { phone } = await bundled([...alerts, { alertname: 'B' }]);
      const [, bundle] =
        [...entries(phone.state.notifications)].find(([, row]) => row.carries) ?? [];
      expect(bundle.onCall.bundle.sets).toHaveLength(count + 1);
    },
  );

  test.for([
    ['long lines', 'word '.repeat(30).trim(), 918],
    ['Japanese', 'データベースが応答しません。担当者は至急状況を確認してください', 320],
    ['one long Japanese line', 'デ'.repeat(100), 320],
  ] as const)('in an SMS with %s', async ([, summary, max]) => {
    const { phone, text } = await bundled([...five(summary), { alertname: 'B', severity: 'info' }]);
    expect(text.length).toBeLessThanOrEqual(max);
    expect(covered(phone).length).toBeOneOf([1, 2, 3, 4]);
    for (const each of covered(phone)) expect(text).toContain(each);
    expect(text).toContain(`${6 - covered(phone).length} more alerts firing`);
  });

  test.for<[string, (name: string) => object, number]>([
    ['a URL', (name) => ({ instance: `https://${name}.example.com/${'health/'.repeat(20)}` }), 4],
    [
      'a host beside a pod',
      (name) => ({ pod: `${'node-'.repeat(30)}exporter`, instance: `${name}:9100` }),
      4,
    ],
    ['the end of a long URL', (name) => ({ instance: `https://${'a'.repeat(150)}/${name}` }), 1],
  ])('in the shortest lines, for problems that differ in %s', async ([, labelsOf, count]) => {
    const names = ['wiki', 'blog', 'mail', 'shop'];
    const alerts = names.map((name) => ({ alertname: 'Down', summary: name, ...labelsOf(name) }));
    const { phone, text } = await bundled([...alerts, { alertname: 'B', summary: 'B' }]);
    const answered = covered(phone).filter((each) => each !== 'B');
    expect(answered).toHaveLength(count);
    expect(new Set(text.split('\n').filter((line) => line.startsWith('Down'))).size).toBe(count);
  });

  test.for([
    ['partition', 'kafka:9308', ['0', '3', '8', '9']],
    ['job', 'db-backup-1:9100', ['db', 'db-backup', 'node', 'backup']],
  ] as const)('if the values of %s also occur in the host %s', async ([name, instance, values]) => {
    const alerts = values.map((it) => ({ alertname: 'Lag', instance, [name]: it, summary: 'Lag' }));
    const { path, phone, text } = await bundled([...alerts, { alertname: 'B', severity: 'info' }]);
    const rows = (await phone.harness.get(path)).text.matchAll(
      /<a href="\?part=[^"]*">(.*?)<\/a>/g,
    );

    expect(new Set(text.split('\n').filter((line) => line.startsWith('Lag'))).size).toBe(4);
    expect(new Set([...rows].flatMap(([, row]) => (row?.includes('Lag') ? row : []))).size).toBe(4);
  });

  test('in a call, whose speech is limited in bytes', async () => {
    const alerts = [...five('デ'.repeat(100)), { alertname: 'B', severity: 'info' }];
    const { phone } = await bundled(alerts, 'type: call');
    const { twiml } = phone.twilio.calls.at(-1);
    for (const each of covered(phone)) expect(twiml).toContain(each);
    expect(twiml).toContain('which a key does not cover');
  });
});

describe('a pictograph does not change the alphabet of an SMS', () => {
  test.for([
    ['[Shop] [🔴 Down] timeout', '[Shop] [Down] timeout'],
    ['⚠️ Disk ❗ is full', 'FIRING A: Disk is full'],
    ['call👩‍🚒now 🇩🇪 OK → CRIT', 'call now OK -> CRIT'],
  ])('in a page: %s', async ([summary, sent]) => {
    const phone = await PhoneHarness.open();
    await phone.fire('A', summary);
    expect(phone.twilio.textsTo(ANA)[0]).toContain(sent);
  });

  test('in a bundle, which then names all five problems', async () => {
    const summaries = 'ABCDE'
      .split('')
      .map((name) => `[Shop ${name}] [🔴 Down] timeout of 48000ms exceeded`);
    const { phone, text } = await bundled([
      ...ofIntake(summaries),
      { alertname: 'B', severity: 'info' },
    ]);
    expect(text).toMatch(/^[\n -~]+$/);
    expect(covered(phone)).toHaveLength(5);
  });
});

describe('an answer to a bundle', () => {
  test('by its code covers only the named sets, and the reply says so', async () => {
    const { acknowledged, phone, text } = await bundled(SEVEN_SETS);
    expect(text).toContain('2 more alerts firing, see the link.');
    await phone.lead();
    expect(await phone.text(ANA, phone.twilio.codeOf(ANA))).toContain(
      'Acknowledged by ana. 2 other alerts keep escalating.',
    );
    expect(await acknowledged()).toHaveLength(8);
    expect(String(await acknowledged())).not.toMatch(/Slow|Late/);
  });

  test('by the button of ntfy, which posts no form, covers only the named sets', async () => {
    const { acknowledged, path, phone } = await bundled(SEVEN_SETS);
    expect((await post(phone, path)).text).toContain('2 alerts to acknowledge');
    expect(await acknowledged()).toHaveLength(8);
  });

  test('on its page covers one alert, one set, or all alerts', async () => {
    const { acknowledged, path, phone } = await bundled(SEVEN_SETS);
    const { text } = await phone.harness.get(path);
    expect(text).toContain('10 alerts to acknowledge');
    expect(text).toContain('no answer to &#60;ping&#62;');
    const partOf = (label: string) => new RegExp(`part=([\\w-]+)">${label}`).exec(text)?.[1] ?? '';
    await post(phone, path, { part: partOf('Slow') });
    expect(String(await acknowledged())).toMatch(/^Slow[^,]*$/);
    await post(phone, path, { part: partOf('4 alerts: HostDown') });
    expect(await acknowledged()).toHaveLength(5);
    expect((await post(phone, path, { part: 'all' })).text).toContain(
      'All alerts are acknowledged',
    );
    expect(await acknowledged()).toHaveLength(10);
  });

  test('counts the unanswered single pages before it, and its page answers them too', async () => {
    const { path, phone } = await bundled([...HOSTS, { alertname: 'B' }], '', 'V-W');
    await phone.lead();
    expect(await phone.text(ANA, phone.twilio.codeOf(ANA))).toContain(
      '3 other alerts keep escalating.',
    );
    expect((await phone.harness.get(path)).text).toContain('3 alerts to acknowledge');
    await post(phone, path, { part: 'all' });
    expect(await phone.acks()).toHaveLength(10);
    // The single pages stay on the page after their answer, so that a duration can follow.
    expect((await phone.harness.get(path)).text.match(/>[V-Z]: it is down/g)).toHaveLength(3);
  });

  test('without a duration keeps the end that the person has chosen for one alert', async () => {
    const { path, phone } = await bundled([...HOSTS, { alertname: 'B' }]);
    const [{ fingerprint }] = (await phone.harness.get('/api/v2/alerts?filter=alertname=B')).json();
    await post(phone, path, { part: fingerprint, duration: '8h' });
    const chosen = get(phone.harness.node.view().state.acks, fingerprint);
    expect(chosen?.outlastsDips).toBe(true);
    expect((await phone.harness.get(`${path}?part=all`)).text).not.toContain('(unchanged)');
    await post(phone, path);
    expect(get(phone.harness.node.view().state.acks, fingerprint)).toEqual(chosen);
    expect(await phone.acks()).toHaveLength(10);
  });

  test('moves the acknowledged sets to the end of its page', async () => {
    const { path, phone } = await bundled(SEVEN_SETS);
    const { text } = await post(phone, path);
    expect(text).toMatch(/>Slow[^]*>4 alerts: HostDown[^]*For example: HostDown on h\d: no answer/);
  });

  test('on its page warns of a newer alert in one of its groups', async () => {
    const { path, phone } = await bundled(SEVEN_SETS);
    await phone.harness.post('/api/v2/alerts', [{ labels: { ...HOSTS[0], host: 'newer' } }]);
    const { text } = await post(phone, path, { part: 'all' });
    expect(text).toContain('1 newer alert not acknowledged');
  });

  test('cannot choose an alert that the bundle did not have', async () => {
    const { acknowledged, path, phone } = await bundled(HOSTS.slice(1).concat({ alertname: 'B' }));
    await phone.fire('Later');
    const all = (await phone.harness.get('/api/v2/alerts?filter=alertname=Later')).json();
    await post(phone, path, { part: all[0].fingerprint });
    expect(await acknowledged()).toEqual([]);
  });

  test('has the other actions on the page of a part', async () => {
    const { path, phone } = await bundled(SEVEN_SETS);
    const { text } = await post(phone, `${path}?part=all`, { action: 'escalate', shown: '1' });
    expect(text).toContain('Escalated to ben.');
  });
});
