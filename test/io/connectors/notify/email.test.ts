/**
 * Notifications by e-mail, through a real mail server, compared with those that Alertmanager sends
 * through it.
 */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { Delivery, DeliveryResult } from '../../../../src/io/base/ports/notifier.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { warnOfFailedAttempts } from '../../../../src/io/daemon/app/failed-attempts.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { longDescribe } from '../../../support/long.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { socketEvents } from '../../../support/socket-events.ts';
import { thorough } from '../../../support/thorough.ts';
import { hasTool } from '../../../support/tools.ts';
import { scratch, until } from '../../../system/blackbox/program.ts';
import { startAlertmanager } from '../../daemon/http/alertmanager/oracle.ts';
import { KeepingLogger } from '../monitors/world.ts';
import { CERTIFICATE } from './certificate.ts';
import { alert, notification } from './notifications.ts';
import { hasSmtpServer, startSmtpServer, type TakenMail } from './smtp-server.ts';

const PASSWORD = 'auth_username: user, auth_password: password';
const ANY_CERTIFICATE = 'tls_config: {insecure_skip_verify: true}';

const TO = `to: 'Team <team@example.com>, b@example.com'`;

function configWith(port: number, item: string): string {
  const to = /(^| )to:/.test(item) ? '' : `${TO}, `;
  return `route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers:
- name: team
  email_configs:
  - {${to}from: tocsin@example.com, smarthost: 'localhost:${port}', ${item}}
`;
}

async function send(
  port: number,
  item: string,
  about: Partial<Notification> = {},
  others: Partial<Delivery> = {},
  signal = new AbortController().signal,
  clock = patientClock,
): Promise<DeliveryResult> {
  const read = readConfig(configWith(port, item), { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const { byType } = createNotifiers({ version: '0.1.0' }, { clock, zones: timeZones });
  const delivery = {
    id: '7.0',
    notification: notification(about),
    try: 1,
    idempotencyKey: 'cluster/7.0',
    settings: read.command.config.receivers[0]?.integrations[0]?.settings ?? '',
    externalUrl: 'http://tocsin.example.com',
    confirm: async () => ({ isFresh: () => true }),
    ...others,
  };
  const result = await byType.get('email')?.send(delivery, signal);
  if (result === undefined) throw new Error('this build has no email');
  return result;
}

describe.skipIf(!hasSmtpServer)('a mail', { timeout: 60_000 }, () => {
  test.each([
    ['starttls', 'PLAIN', PASSWORD],
    ['starttls', 'LOGIN', PASSWORD],
    ['starttls', 'CRAM-MD5', 'auth_username: user, auth_secret: password'],
    ['implicit', 'PLAIN', `force_implicit_tls: true, ${PASSWORD}`],
    ['none', null, 'require_tls: false'],
    ['none', 'CRAM-MD5', 'require_tls: false, auth_username: user, auth_secret: password'],
  ] as const)('is accepted with %s and %s', async (tls, method, item) => {
    const server = await startSmtpServer({ tls, methods: method === null ? [] : [method] });

    const result = await send(
      server.port,
      `${item}, ${ANY_CERTIFICATE}, hello: alerts.example.com`,
    );

    expect(result).toMatchObject({ result: 'delivered', status: 250, connected: true });
    expect(result.detail).toContain('queued as 7');
    await until(() => server.mails.length > 0);
    expect(server.mails).toMatchObject([
      {
        from: 'tocsin@example.com',
        to: ['team@example.com', 'b@example.com'],
        hello: 'alerts.example.com',
        login: method,
        isEncrypted: tls !== 'none',
        defects: [],
      },
    ]);
  });

  test.each([
    ['a server that has no STARTTLS', { tls: 'none' }, '', 'STARTTLS'],
    ['a certificate of an unknown authority', { tls: 'starttls' }, '', 'certificate'],
    [
      'a wrong password',
      { tls: 'starttls', methods: ['PLAIN'] },
      `${ANY_CERTIFICATE}, auth_username: user, auth_password: a-planted-secret`,
      'Invalid login',
    ],
    [
      'a login for which there is no password',
      { tls: 'starttls', methods: ['CRAM-MD5'] },
      `${ANY_CERTIFICATE}, ${PASSWORD}`,
      'offers CRAM-MD5',
    ],
    [
      'a refusal of the message',
      { tls: 'starttls', answer: '554 5.7.1 looks like spam' },
      ANY_CERTIFICATE,
      'looks like spam',
    ],
  ] as const)('is tried again after %s', async (_story, settings, item, reason) => {
    const server = await startSmtpServer(settings);

    const result = await send(server.port, item === '' ? 'text: a' : item);

    expect(result.result).toBe('retry');
    expect(result.detail).toContain(reason);
    expect(result.detail).not.toContain('planted');
  });

  test('may have been accepted when the server closes after the message, and is the same mail the next time', async () => {
    const rude = await startSmtpServer({ tls: 'none', answer: '' });
    const kind = await startSmtpServer({ tls: 'none' });

    const first = await send(rude.port, 'require_tls: false');
    const second = await send(kind.port, 'require_tls: false', { uncertain: true }, { try: 2 });

    expect(first).toMatchObject({ result: 'unknown' });
    expect(second).toMatchObject({ result: 'delivered' });
    await until(() => rude.mails.length > 0 && kind.mails.length > 0);
    const [ids, marks] = ['message-id', 'tocsin-possible-duplicate'].map((name) =>
      [...rude.mails, ...kind.mails].map(({ headers }) => headers[name]),
    );
    expect(new Set(ids).size).toBe(1);
    expect(marks).toEqual([undefined, '1']);
  });

  test('is not sent by a process that no longer leads', async () => {
    const server = await startSmtpServer({ tls: 'none' });

    const confirm = async () => ({ isFresh: () => false });
    const result = await send(server.port, 'require_tls: false', {}, { confirm });

    expect(result).toMatchObject({ result: 'retry', connected: true });
    expect(server.mails).toEqual([]);
  });

  test('whose server sends nothing waits until its time-out', async () => {
    const ends = new AbortController();
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      ends.abort(new Error('no answer within 30000 ms'));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');

    const { port } = server.address() as AddressInfo;
    const result = await send(port, 'require_tls: false', {}, {}, ends.signal);

    expect(result).toMatchObject({ result: 'retry', detail: 'no answer within 30000 ms' });
  });

  test('is tried again when the server disconnects while leadership is confirmed', async () => {
    const sockets: Socket[] = [];
    const server = createServer((socket) => {
      sockets.push(socket.on('error', () => undefined));
      socket.write('220 mail.example.com\r\n');
      socket.on('data', () => socket.write('250 mail.example.com\r\n'));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const confirm = async () => {
      for (const socket of sockets) socket.resetAndDestroy();
      await socketEvents(50);
      return { isFresh: () => true };
    };

    const { port } = server.address() as AddressInfo;
    const result = await send(port, 'require_tls: false', {}, { confirm });

    expect(result).toMatchObject({ result: 'retry', connected: true });
  });

  test('reaches the recipients that the server accepts, and the outcome names the others', async () => {
    const server = await startSmtpServer({ tls: 'none' });

    const result = await send(
      server.port,
      `require_tls: false, to: 'nobody@example.com, a@example.com'`,
    );

    expect(result).toMatchObject({ result: 'delivered' });
    expect(result.detail).toContain('nobody@example.com');
    await until(() => server.mails.length > 0);
    expect(server.mails).toMatchObject([{ to: ['a@example.com'] }]);
    const logger = new KeepingLogger();
    const row = notification({ integration: 'team/email[0]' });
    const transitions = [{ kind: 'notification', outcome: result, row, detail: result.detail }];
    warnOfFailedAttempts({ transitions } as unknown as AppliedEntry, logger);
    expect(logger.lines).toMatchObject([{ level: 'warn', fields: { detail: result.detail } }]);
  });

  test('reaches a deferred recipient later, and the others once; an hour of deferrals ends it', async () => {
    const server = await startSmtpServer({ tls: 'none' });
    const clock = new HandClock(0);
    const to = 'a@example.com, later@example.com, full@example.com, nobody@example.com';
    const item = `require_tls: false, to: '${to}'`;

    const results: DeliveryResult[] = [];
    while (results.length < 10 && results.at(-1)?.result !== 'delivered') {
      results.push(await send(server.port, item, {}, { idempotencyKey: 'c/8' }, undefined, clock));
      clock.advance(9 * 60_000);
    }

    expect(results).toHaveLength(8);
    expect(results[0]).toMatchObject({ result: 'unknown', status: 450 });
    expect(results[0]?.detail).toContain('deferred for later@example.com (450 4.2.0 greylisted)');
    expect(results[7]?.detail).toMatch(/^refused for nobody@.*550.*full@.*452/);
    await until(() => server.mails.length > 1);
    expect(server.mails).toMatchObject([{ to: ['a@example.com'] }, { to: ['later@example.com'] }]);
  });

  test('has address headers that hold no address', async () => {
    const server = await startSmtpServer({ tls: 'none' });
    const given = `To: Ops, From: Störung, Reply-To: 'Zoë <z@example.com>', Cc: 'all:;', Sender: "a\\r\\nX-Own: 1"`;

    await send(server.port, `require_tls: false, headers: {${given}}`);

    await until(() => server.mails.length > 0);
    expect(server.mails[0]).toMatchObject({
      to: ['team@example.com', 'b@example.com'],
      headers: { to: 'Ops', from: 'Störung', 'reply-to': 'Zoë <z@example.com>', cc: 'all:;' },
    });
    expect(server.mails[0]?.headers).not.toHaveProperty('x-own');
  });

  test.each(['starttls', 'implicit'] as const)(
    'trusts the machine’s authorities: %s',
    async (tls) => {
      const server = await startSmtpServer({ tls });
      const file = `${await scratch()}/company.pem`;
      await writeFile(file, CERTIFICATE);
      vi.stubEnv('SSL_CERT_FILE', file);
      onTestFinished(() => void vi.unstubAllEnvs());

      const item = `force_implicit_tls: ${tls === 'implicit'}, tls_config: {server_name: hook.example.com}`;
      expect(await send(server.port, item)).toMatchObject({ result: 'delivered' });
    },
  );

  test('reaches a server that is slow to greet at the second try, and waits for its scan', async () => {
    const clock = new HandClock(0);
    const server = createServer((socket) => {
      socket.on('error', () => undefined).write('220 mail.example.com\r\n');
      let isInMessage = false;
      socket.on('data', (bytes) => {
        const text = bytes.toString();
        if (isInMessage && !text.endsWith('.\r\n')) return;
        if (isInMessage || text.startsWith('EHLO')) clock.advance(isInMessage ? 180_000 : 45_000);
        isInMessage = text === 'DATA\r\n';
        socket.write(isInMessage ? '354 go on\r\n' : '250 ok\r\n');
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const attempt = () => send(port, `require_tls: false, html: ''`, {}, {}, undefined, clock);

    expect(await attempt()).toMatchObject({ result: 'retry', detail: 'no answer within 30000 ms' });
    expect(await attempt()).toMatchObject({ result: 'delivered' });
  });

  test('cannot get a header from a label, and is rejected for an invalid address', async () => {
    const server = await startSmtpServer({ tls: 'none' });
    const alerts = [alert({ alertname: 'a\r\nBcc: evil@example.com\r\n\r\nx' })];

    const item = `require_tls: false, headers: {subject: '{{ .CommonLabels.alertname }}'}`;
    await send(server.port, item, { alerts });
    const broken = await send(server.port, `require_tls: false, to: '{{ .Status }}'`);

    await until(() => server.mails.length > 0);
    expect(server.mails).toHaveLength(1);
    expect(server.mails[0]?.headers).not.toHaveProperty('bcc');
    expect(broken).toMatchObject({ result: 'rejected' });
    expect(broken.detail).toContain('to: is not an address');
  });

  // nodemailer 11 finds no address in these entries.
  test.each([
    'Ops @ Acme <a@example.com>',
    'Ops  @ Acme < a@example.com >',
    'ops@example.com <a@example.com>',
    '<a@example.com> Ana',
    'a@example.com Ana',
  ])('reaches the one clear address in the malformed entry %s', async (entry) => {
    const server = await startSmtpServer({ tls: 'none' });

    const result = await send(server.port, `require_tls: false, to: 'b@example.com, ${entry}'`);

    expect(result).toMatchObject({ result: 'delivered' });
    await until(() => server.mails.length > 0);
    expect(server.mails[0]?.to).toEqual(['b@example.com', 'a@example.com']);
  });
});

// The mail of the stable Alertmanager has another layout, so only the long run compares.
const liveDescribe = thorough(
  describe.skipIf(!hasSmtpServer || !hasTool('alertmanager-later')),
  longDescribe,
);

liveDescribe('a mail compared with the mail of Alertmanager', { timeout: 60_000 }, () => {
  test.each([
    ['the defaults', 'require_tls: false'],
    [
      'headers and a text',
      `require_tls: false, text: 'a {{ .Status }} ü', html: '<b>{{ .CommonLabels.alertname }}</b>', headers: {x-team: 'wéb <a>', subject: 'S ü {{ .Status }}', To: list@example.com}`,
    ],
    ['threads by day', 'require_tls: false, threading: {enabled: true, thread_by_date: daily}'],
    ['one thread', 'require_tls: false, threading: {enabled: true, thread_by_date: none}'],
  ])('has the same headers and texts: %s', async (_story, item) => {
    const theirs = await startSmtpServer({ tls: 'none' });
    const address = await startAlertmanager(configWith(theirs.port, item), 'alertmanager-later', [
      '--web.external-url=http://tocsin.example.com',
    ]);
    const startsAt = new Date(Date.now() - 60_000).toISOString();
    const labels = { alertname: 'High <Cpu> ü', host: 'a&b' };
    const annotations = { summary: 'x "y" \'z\'\nline' };
    const generatorURL = 'http://prometheus.example.com/graph?a=b&c=d';
    await fetch(`http://${address}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([{ labels, annotations, startsAt, generatorURL }]),
    });
    await until(() => theirs.mails.length > 0);

    const ours = await startSmtpServer({ tls: 'none' });
    const about = {
      groupText: `{}:{alertname="High <Cpu> ü"}`,
      groupLabels: ['alertname', labels.alertname],
      // The same day, also at midnight.
      decidedAt: Date.parse(theirs.mails[0]?.headers['date'] ?? ''),
      alerts: [
        alert(labels, {
          annotations: ['summary', annotations.summary],
          startsAt: Date.parse(startsAt),
          generatorUrl: generatorURL,
        }),
      ],
    };
    await send(ours.port, item, about);
    await until(() => ours.mails.length > 0);

    expect(shown(ours.mails[0])).toEqual(shown(theirs.mails[0]));
  });
});

/** What recipients see of a mail. A mail with HTML alone has no list of alternatives here. */
function shown(mail: TakenMail | undefined) {
  const { headers = {}, parts = {}, from, to, hello } = mail ?? {};
  const { 'message-id': id = '', date = '', ...others } = headers;
  const ofTheForm = ['content-type', 'content-transfer-encoding'];
  const html = parts['text/html'] ?? '';
  const texts = html.replace(/<style[^]*?<\/style>/g, '').replace(/<[^>]*>/g, ' ');
  return {
    from,
    to,
    hello,
    headers: Object.fromEntries(
      Object.entries(others).filter(([name]) => !ofTheForm.includes(name)),
    ),
    hasId: /^<.+@.+>$/.test(id),
    hasDate: date !== '',
    text: parts['text/plain'],
    words: texts.split(/\s+/).filter((word) => word !== ''),
  };
}
