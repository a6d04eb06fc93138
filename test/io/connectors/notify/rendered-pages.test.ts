/** A page as its reader sees it: where its links lead, how its mail looks, and what a chat makes of users' texts. */

import { describe, expect, it } from 'vitest';
import { annotationsFrom } from '../../../../src/commands/labels.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { summaryOf } from '../../../../src/io/connectors/notify/summary/summary.ts';
import { filtersOf } from '../../../../src/io/web/core/filters.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';

const HOME = 'http://tocsin.example.com';
const MAIL = '{{ template "email.default.html" . }}';
const A = 'a'.repeat(16);
const B = 'b'.repeat(16);
const TO_ANA = { receiver: 'ana', onCall: { escalation: 'ops', round: 1, step: 1, person: 'ana' } };

function textsOf(others: Partial<Notification>, { hasSummary = true, file = '' } = {}) {
  const delivery = {
    id: '7.0',
    notification: notification(others),
    externalUrl: HOME,
    templates: [{ name: 'own.tmpl', text: file }],
  };
  const summary = hasSummary ? { summary: runToCompletion(summaryOf(delivery)) } : {};
  return notificationTexts({ ...delivery, ...summary }, { clock: patientClock, zones: timeZones });
}

const linkOf = (others: Partial<Notification>): string =>
  textsOf(others).text('{{ template "__alertmanagerURL" . }}');
const filtersIn = (link: string) => filtersOf(new URLSearchParams(link.split('?')[1]));

describe("the link of Tocsin's texts", () => {
  const page = {
    ...TO_ANA,
    decidedAt: Date.UTC(2027, 0, 3, 7, 12, 40),
    alerts: [alert({ alertname: 'Down' }, { fingerprint: A })],
  };
  const LINK = `${HOME}/#/incidents/20270103-0712-${A}`;
  const TITLE_LINK = '{{ template "slack.default.titlelink" . }}';

  it('leads to the incident, in text and in HTML', () => {
    expect(textsOf(page).text(TITLE_LINK)).toBe(LINK);
    expect(textsOf(page).html(MAIL)).toContain(`href="${LINK}"`);
  });

  it('stays the same in a later message that may be a duplicate', () => {
    const key = { notification: '7.0', since: page.decidedAt };
    expect(textsOf({ ...page, key, decidedAt: key.since + 300_000 }).text(TITLE_LINK)).toBe(LINK);
  });

  it("gives way to a file's own __alertmanagerURL, and the mail keeps Tocsin's texts", () => {
    const texts = textsOf(page, {
      file: '{{ define "__alertmanagerURL" }}https://own.example/{{ end }}',
    });
    expect(texts.text(TITLE_LINK)).toBe('https://own.example/');
    expect(texts.html(MAIL)).toMatch(/href="https:..own.example."[^]*View in Tocsin[^]*Details/);
  });
});

describe('__alertmanagerURL', () => {
  const two = [A, B].map((fingerprint) => alert({ alertname: 'Down' }, { fingerprint }));

  it.each([
    ['a person', TO_ANA],
    ['a receiver in a step', { onCall: { escalation: 'ops', round: 1, step: 2 } }],
    ['a fallback', { onCall: { fallbackFor: 'team/slack[0]' } }],
  ])('leads %s to the alert, in text and in HTML', (_, to) => {
    const page = { ...to, alerts: two.slice(0, 1) };
    expect(linkOf(page)).toBe(`${HOME}/#/alerts/${A}`);
    expect(textsOf(page, { hasSummary: false }).html(MAIL)).toContain(
      `href="${HOME}/#/alerts/${A}"`,
    );
  });

  it('selects several alerts by the labels of their group, whatever characters these have', () => {
    const value = 'a "b" \\ & #c, {d}\n+é';
    const page = { ...TO_ANA, alerts: two, groupLabels: ['job', value, 'long', 'x'.repeat(999)] };
    const expected = { ok: true, filters: [{ name: 'job', operator: '=', value }] };
    expect(filtersIn(linkOf(page))).toEqual(expected);
    const [, href = ''] =
      /href="([^"]*#[^"]*)"/.exec(textsOf(page, { hasSummary: false }).html(MAIL)) ?? [];
    expect(filtersIn(href.replaceAll('&#43;', '+'))).toEqual(expected);
  });

  it('leads to an alert once all have resolved, because the list no longer has them', () => {
    const alerts = two.map((each) => ({ ...each, resolved: true }));
    expect(linkOf({ ...TO_ANA, alerts })).toBe(`${HOME}/#/alerts/${A}`);
  });

  it('selects a plain receiver whose name has the characters of a regular expression', () => {
    expect(filtersIn(linkOf({ receiver: 'team.web (EU)' }))).toEqual({
      ok: true,
      filters: [{ name: '@receiver', operator: '=', value: 'team.web (EU)' }],
    });
  });
});

describe('a mail', () => {
  const description = '1. Stop the <writer>\r\n  2. Promote db-2\n';
  const alerts = [
    alert({ alertname: 'Down' }, { annotations: annotationsFrom([['description', description]]) }),
  ];

  it('with the texts of Tocsin keeps line breaks, names Tocsin, and has no empty link', () => {
    const html = textsOf({ ...TO_ANA, alerts }).html(MAIL);
    expect(html).toContain('1. Stop the &lt;writer&gt;<br>\u00A0\u00A02. Promote db-2<br>');
    expect(html).toMatch(/View in Tocsin[^]*Sent by Tocsin/);
    expect(html).not.toMatch(/Alertmanager|href=""/);
  });

  it('of a plain receiver stays as Alertmanager words it', () => {
    const html = textsOf({ alerts }, { hasSummary: false }).html(MAIL);
    expect(html).toContain('&lt;writer&gt;\r\n  2. Promote');
    expect(html).toMatch(/View in Alertmanager[^]*Sent by Alertmanager/);
  });

  it('has the name that a template file gives to the program, and still has its summary', () => {
    const file = '{{ define "__alertmanager" }}Acme Pager{{ end }}';
    expect(textsOf({ ...TO_ANA, alerts }, { file }).html(MAIL)).toMatch(
      /View in Acme Pager[^]*>Details</,
    );
  });
});

describe('an author that looks like a link', () => {
  const author = '[pay](http://pay.example)';
  const acknowledged = [['0123456789abcdef', author] as const];

  async function sentToTelegram(keys: string, onCall: object): Promise<string> {
    const { requests } = await sendThrough(
      'telegram',
      `{api_url: 'http://127.0.0.1:9', bot_token: '1:a', chat_id: 1, ${keys}}`,
      () => ({ status: 200, body: '{"ok": true}' }),
      {
        notification: notification({ reason: 'acknowledged', onCall: { acknowledged, ...onCall } }),
      },
    );
    return (JSON.parse(requests[0]?.body ?? '') as { text: string }).text;
  }

  it.each([
    ['Markdown', { person: 'ana' }, String.raw`\[pay](http://pay.example)`],
    ['Markdown', {}, String.raw`\[pay](http://pay.example)`],
    ['MarkdownV2', { person: 'ana' }, String.raw`\[pay\]\(http://pay\.example\)`],
  ])('stays text in Telegram with %s, to %j', async (mode, onCall, escaped) => {
    const text = await sentToTelegram(`parse_mode: ${mode}`, onCall);
    expect(text).toContain(escaped);
    expect(text).not.toMatch(/(?<!\\)\[/);
  });

  it("stays text in the user's own template, which keeps its markup", async () => {
    const keys = `parse_mode: Markdown, message: '*Prod* {{ template "__why" . }}'`;
    expect(await sentToTelegram(keys, {})).toBe(`*Prod* Acknowledged by \\${author}.\n`);
  });

  it('leaves the markup of a template file that replaces the default text', () => {
    const file = '{{ define "telegram.default.message" }}*Prod*{{ end }}';
    const { markdown } = textsOf(TO_ANA, { file });
    expect(markdown('{{ template "telegram.default.message" . }}', () => 'escaped')).toBe('*Prod*');
  });
});
