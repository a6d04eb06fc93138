/**
 * The default templates against those of Alertmanager, as `amtool template render` of a newer Debian
 * renders them.
 */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { dataFromJson } from '../../../../src/io/base/template/data-json.ts';
import { DEFAULT_TEMPLATES } from '../../../../src/io/base/template/default-texts.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import { recordedAnswers } from '../../../support/recorded.ts';
import { amtoolRenderings } from './amtool.ts';
import { CONTEXT, SAMPLE } from './sample.ts';

const templates = Templates.parse(DEFAULT_TEMPLATES);

/** A file of templates in the package that has the program. */
function packagedFile(name: string): string {
  const program = realpathSync(
    spawnSync('which', ['amtool-later'], { encoding: 'utf8' }).stdout.trim(),
  );
  return path.join(path.dirname(program), '../share/prometheus/alertmanager', name);
}

const sample = JSON.parse(SAMPLE) as { readonly alerts: readonly { readonly status: string }[] };
const [first] = sample.alerts;
const withLabels = (severities: readonly string[], status: string) => ({
  ...sample,
  alerts: severities.map((severity) => ({ ...first, status, labels: { severity, a: 'b' } })),
});

/** Notifications that differ in what the default texts look at. */
const NOTIFICATIONS: Readonly<Record<string, unknown>> = {
  'two that fire and a resolved one': sample,
  'only resolved ones': {
    ...sample,
    status: 'resolved',
    alerts: sample.alerts.map((alert) => ({ ...alert, status: 'resolved' })),
  },
  'one alert in a group without labels': {
    ...sample,
    receiver: 'all.x/y z+ü',
    groupLabels: {},
    commonLabels: { alertname: 'A', b: '' },
    commonAnnotations: { summary: 'it <b>hurts</b>', runbook: 'http://x/?a=1&b=2' },
    alerts: [first],
  },
  'a group by all of its labels': {
    ...sample,
    commonLabels: { alertname: 'HighCpu', job: 'node' },
  },
  'no alert': { ...sample, alerts: [], commonLabels: {}, groupLabels: {} },
  'a warning before a critical alert': withLabels(
    ['info', 'warning', 'critical', 'info'],
    'firing',
  ),
  'a resolved warning after information': withLabels(['info', 'warning', 'x'], 'resolved'),
  'information only': withLabels(['x', 'info'], 'firing'),
};

/** The templates that take a list of alerts, and not a whole notification. */
const OF_ALERTS = [
  '__text_alert_list',
  '__text_alert_list_markdown',
  'pagerduty.default.instances',
];

/** Stands for a text in the recording, which thus stays small. */
const digestOf = (text: string) =>
  createHash('sha256').update(text).digest('base64url').slice(0, 8);

describe('default templates: as those of Alertmanager', () => {
  const program = 'amtool-later';

  it.each(Object.entries(NOTIFICATIONS))('%s', (_, notification) => {
    const data = JSON.stringify(notification);
    const callOf = (name: string) =>
      `{{ template "${name}" ${OF_ALERTS.includes(name) ? '.Alerts' : '.'} }}`;
    const [names = []] = recordedAnswers<readonly string[]>(['the names of the templates'], {
      program,
      ask: () => [readFileSync(packagedFile('default.tmpl'), 'utf8').match(/(?<=define ")[^"]+/g)!],
      kept: (all) => all,
    });
    const theirs = recordedAnswers(names, {
      program,
      context: data,
      ask: (some) =>
        amtoolRenderings(some.map(callOf), {
          program,
          data,
          globs: [packagedFile('default.tmpl')],
        }).map((rendering) => (rendering.ok ? digestOf(rendering.text) : rendering.why)),
      kept: (digest) => digest,
    });
    const differing = names
      .map((name) => ({ name, ours: templates.text(callOf(name), dataFromJson(data), CONTEXT) }))
      .filter(({ ours }, i) => digestOf(ours) !== theirs[i]);
    expect(names.length).toBeGreaterThan(50);
    expect(differing).toEqual([]);
  });

  it('the mail has the same facts and links in a layout of its own', () => {
    const mail = '{{ template "email.default.html" . }}';
    const all = Object.values(NOTIFICATIONS).map((notification) => JSON.stringify(notification));
    const theirs = recordedAnswers(all, {
      program,
      ask: (some) => some.map((data) => factsOf(theirMail(mail, data))),
      kept: (facts) => facts,
    });
    const ours = all.map((data) => factsOf(templates.html(mail, dataFromJson(data), CONTEXT)));
    expect(ours).toEqual(theirs);
  });
});

/** The mail as amtool renders it from Alertmanager's files. Our engine must render the same from these files. */
function theirMail(mail: string, data: string): string {
  const globs = ['default.tmpl', 'email.tmpl'].map(packagedFile);
  const [theirs] = amtoolRenderings([mail], { program: 'amtool-later', data, type: 'html', globs });
  const text = theirs?.ok === true ? theirs.text : '';
  const files = globs.map((name) => ({ name, text: readFileSync(name, 'utf8') }));
  expect(Templates.parse(files).html(mail, dataFromJson(data), CONTEXT)).toBe(text);
  return text;
}

/** What a mail says and where it leads, without its layout. */
function factsOf(html: string) {
  const body = html.replaceAll(/<style>[^]*?<\/style>/g, '');
  return {
    text: body.replaceAll(/<[^>]*>/g, '').replaceAll(/\s+/g, ''),
    links: [...body.matchAll(/href="([^"]*)"/g)].map(([, link]) => link),
  };
}
