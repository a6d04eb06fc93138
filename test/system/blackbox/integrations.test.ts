/**
 * Slack, e-mail and PagerDuty with a leader that crashes between the alert and its end: each receiver
 * is notified of both once. Slack shows one message, which the next leader has updated.
 */

import { expect, it } from 'vitest';
import { startSink, type SunkRequest } from '../../io/connectors/notify/sink.ts';
import { hasSmtpServer, startSmtpServer } from '../../io/connectors/notify/smtp-server.ts';
import { thorough } from '../../support/thorough.ts';
import { configFile, leaderOf, scratch, start, together, until, type Daemon } from './program.ts';

const PLANTED = 'planted-secret';
/** A node without others starts again. Among three, a pause may cause an election and so a marked duplicate. */
const OTHERS = thorough(['n2', 'n3'], []);

function configWith(proxyUrl: string, smtpPort: number): string {
  const http = `http_config: {proxy_url: '${proxyUrl}', tls_config: {insecure_skip_verify: true}}`;
  return `
global: {smtp_smarthost: 'localhost:${smtpPort}', smtp_from: tocsin@example.com, smtp_require_tls: false}
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers:
- name: team
  slack_configs:
  - {app_token: 'xoxb-\${TOKEN}', channel: '#ops', update_message: true, send_resolved: true, ${http}}
  pagerduty_configs:
  - {routing_key: '\${TOKEN}', ${http}}
  email_configs:
  - {to: team@example.com, send_resolved: true}
`;
}

it.skipIf(!hasSmtpServer)(
  'each receiver is notified of an alert and of its end once, whichever member is leader',
  { timeout: 120_000 },
  async () => {
    const folder = await scratch();
    const sink = await startSink();
    const mail = await startSmtpServer({ tls: 'none' });
    const config = await configFile(folder, configWith(sink.proxyUrl, mail.port));
    const member = (name: string, ...flags: readonly string[]): Promise<Daemon> =>
      start({
        config,
        dataDir: `${folder}/${name}`,
        name,
        flags: ['--config-expand-env', ...flags],
        env: { TOKEN: PLANTED },
      });
    const n1 = await member('n1');
    const all = [n1];
    for (const name of OTHERS) all.push(await member(name, '--join', n1.addresses.peer));
    await together(all);
    const heard = (): readonly number[] => [
      sink.requests.filter(({ url }) => url.includes('slack')).length,
      sink.requests.filter(({ url }) => url.includes('pagerduty')).length,
      mail.mails.length,
    ];
    const labels = { alertname: 'HighCpu', host: 'a' };

    await n1.post('/api/v2/alerts', [{ labels }]);
    await until(() => heard().every((count) => count === 1));
    // Outcomes that are not committed when the leader dies are uncertain, and marked when they are repeated.
    await until(async () => {
      const delivered = await n1.getWhenReady('/tocsin/v1/notifications?status=delivered');
      return (delivered as readonly object[]).length === 3;
    });
    const leader = await leaderOf(all);
    await leader.kill('SIGKILL');
    if (OTHERS.length === 0) all.push(await member('n1'));
    const living = all.filter((daemon) => daemon !== leader);
    const endsAt = new Date(Date.now() - 1_000).toISOString();
    await until(async () => {
      const answer = await living[0]?.post('/api/v2/alerts', [{ labels, endsAt }]);
      return answer?.ok ?? false;
    });
    await until(() => heard().every((count) => count === 2));

    const [posted, updated] = sink.requests
      .filter(({ url }) => url.includes('slack'))
      .map((request) => [request.url, channelAndTs(request)]);
    expect(posted).toEqual(['https://slack.com/api/chat.postMessage', ['#ops', undefined]]);
    expect(updated).toEqual(['https://slack.com/api/chat.update', ['C1', '1503435956.000247']]);
    const events = sink.requests.filter(({ url }) => url.includes('pagerduty')).map(eventOf);
    expect(events.map(({ event_action: action }) => action)).toEqual(['trigger', 'resolve']);
    expect(new Set(events.map(({ dedup_key: key }) => key)).size).toBe(1);
    expect(events.every(({ routing_key: key }) => key === PLANTED)).toBe(true);
    expect(mail.mails.map(({ headers }) => headers['subject'])).toEqual([
      '[FIRING:1] HighCpu (a)',
      '[RESOLVED] HighCpu (a)',
    ]);

    const webPages = [
      '/metrics',
      '/api/v2/status',
      '/tocsin/v1/config',
      '/tocsin/v1/notifications',
      '/',
    ];
    const shown = await Promise.all(
      webPages.map(async (page) => (await fetch(living[0]?.url(page) ?? '')).text()),
    );
    expect([...shown, ...all.flatMap(({ log }) => log)].join('\n')).not.toContain(PLANTED);
  },
);

function channelAndTs({ body }: SunkRequest): readonly unknown[] {
  const { channel, ts } = JSON.parse(body) as Readonly<Record<string, unknown>>;
  return [channel, ts];
}

function eventOf({ body }: SunkRequest): Readonly<Record<string, string>> {
  return JSON.parse(body) as Record<string, string>;
}
