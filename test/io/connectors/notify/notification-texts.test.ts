/** The texts of a notification when a template works, and when it fails. */

import { describe, expect, it } from 'vitest';
import type { TemplateFile } from '../../../../src/commands/config/config.ts';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { TemplateError } from '../../../../src/io/base/template/errors.ts';
import type {
  AttemptContext,
  Integration,
} from '../../../../src/io/connectors/notify/integration.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { notifierOf } from '../../../../src/io/connectors/notify/notifiers.ts';
import { webhook } from '../../../../src/io/connectors/notify/webhook/webhook.ts';
import { CONTEXT } from '../../base/template/sample.ts';
import { alert, notification, STARTED } from './notifications.ts';

const clock: Clock = { now: () => STARTED, monotonicMs: () => 0, after: () => () => undefined };
const modules = { clock, zones: CONTEXT.zones };
const TITLE = '{{ template "slack.default.title" . }}';

function texts(templates?: readonly TemplateFile[]) {
  const delivery = { externalUrl: 'http://tocsin', notification: notification(), templates };
  return notificationTexts(delivery, modules);
}

describe('the texts of a notification', () => {
  it('are those of Alertmanager without any file', () => {
    expect(texts().text(TITLE)).toBe('[FIRING:1] HighCpu (a)');
  });

  it('are those of a file that redefines them', () => {
    const text =
      '{{ define "slack.default.title" }}{{ .Receiver }}: {{ template "__subject" . }}{{ end }}';
    expect(texts([{ name: 'my.tmpl', text }]).text(TITLE)).toBe('team-web: [FIRING:1] HighCpu (a)');
  });

  it('escape values in HTML according to their context', () => {
    const { html } = texts();
    expect(html('<a title="{{ "\\"" }}" href="{{ .ExternalURL }}?{{ "a b" }}">{{ "<" }}</a>')).toBe(
      '<a title="&#34;" href="http://tocsin?a%20b">&lt;</a>',
    );
  });
});

describe('a template that fails while a notification is sent', () => {
  const text = '{{ define "mine" }}\n{{ .Labels.team }}{{ end }}';
  const fault = "my.tmpl:2:4: can't evaluate field Labels in type template.Data";

  it('is replaced by a line that names the group and the error', () => {
    const given = texts([{ name: 'my.tmpl', text }]);
    expect(given.text('{{ template "mine" . }}')).toBe(`[FIRING:1] HighCpu (a) (${fault})`);
    expect(given.text('{{ template "mine" . }}', 'critical')).toBe('critical');
    expect(given.text(TITLE)).toBe('[FIRING:1] HighCpu (a)');
    expect(given.faults).toEqual([fault, fault]);
  });

  it('is escaped in HTML like any other text', () => {
    expect(texts().html('{{ index .Alerts "<b>" }}')).not.toContain('<b>');
  });

  it('shows some alerts of a group that is too large for it, and leaves the other texts alone', () => {
    const alerts = Array.from({ length: 1_000 }, (_, i) =>
      alert({ alertname: 'A', host: `h${i}` }),
    );
    const delivery = {
      externalUrl: '',
      notification: notification({ alerts }),
      templates: undefined,
    };
    const given = notificationTexts(delivery, modules);
    const pairs = '{{ range .Alerts }}{{ range $.Alerts }}x{{ end }}{{ end }}';
    expect(given.text(pairs)).toBe(`Shows 200 of 1000 alerts.\n${'x'.repeat(200 * 200)}`);
    expect(given.text(TITLE)).toBe('[FIRING:1000] HighCpu ');
    expect(given.faults).toEqual([expect.stringContaining('steps with this data')]);
  });

  it('shows one alert of each name among those', () => {
    const names = [...Array.from({ length: 999 }, () => 'A'), 'Z'];
    const alerts = names.map((alertname) => alert({ alertname }));
    const delivery = { externalUrl: '', notification: notification({ alerts }) };
    const slow =
      '{{ range .Alerts }}{{ range $.Alerts }}x{{ end }}{{ .Labels.alertname }}{{ end }}';
    expect(notificationTexts(delivery, modules).text(slow)).toMatch(
      /^Shows 200 .*\n(?:x+A){199}x+Z$/,
    );
  });

  it('is not reported for other files than its own', () => {
    const given = texts([
      { name: 'broken.tmpl', text: '{{ define "a" }}{{ end' },
      { name: 'good.tmpl', text: '{{ define "b" }}works{{ end }}' },
    ]);
    expect(given.text('{{ template "b" }}')).toBe('works');
    expect(given.text('{{ template "a" }}')).toContain('template "a" not defined');
  });

  it('has no replacement in a field that contains the destination', () => {
    expect(() => texts().exact('http://{{ .Nope }}')).toThrow(TemplateError);
  });

  /** An integration that renders its texts as `send` does, and always gets an answer. */
  function outcomeOf(send: (context: AttemptContext) => unknown) {
    const integration: Integration<unknown> = {
      ...webhook,
      send: async (_delivery, _settings, context) => {
        send(context);
        return { result: 'delivered', status: 200, detail: 'ok' };
      },
    };
    const settings = '{"url":"http://x","max_alerts":0,"timeout_ms":0,"http_config":{}}';
    const delivery = { id: '1', try: 1, idempotencyKey: 'k', externalUrl: '', settings };
    return notifierOf(integration, { version: '1', ...modules }).send(
      {
        ...delivery,
        notification: notification(),
        confirm: async () => ({ isFresh: () => true }),
      },
      new AbortController().signal,
    );
  }

  it('is named in the outcome, with the text that was sent instead', async () => {
    expect(await outcomeOf(({ texts: { text } }) => text('{{ .Nope }}'))).toEqual({
      result: 'delivered',
      status: 200,
      detail: "text replaced: template:1:4: can't evaluate field Nope in type template.Data; ok",
    });
  });

  it('ends the notification if it contains the destination, since another attempt would fail in the same way', async () => {
    expect(await outcomeOf(({ texts: { exact } }) => exact('{{ .Nope }}'))).toEqual({
      result: 'rejected',
      status: 0,
      detail: "cannot be rendered: template:1:4: can't evaluate field Nope in type template.Data",
    });
  });
});
