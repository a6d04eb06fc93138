/** A set of templates: what its files define, and texts rendered with it over a notification. */

import { describe, expect, it } from 'vitest';
import { dataValue, type TemplateData } from '../../../../src/io/base/template/data.ts';
import { TemplateError } from '../../../../src/io/base/template/errors.ts';
import { TEMPLATE_LIMITS } from '../../../../src/io/base/template/limits.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import { CONTEXT } from './sample.ts';

const NOTIFICATION: TemplateData = {
  Receiver: 'team-x',
  Status: 'firing',
  Alerts: [
    {
      Status: 'firing',
      Labels: { alertname: 'HighCpu', instance: 'web-1' },
      Annotations: {},
      StartsAt: 1_774_745_887_123,
      EndsAt: 0,
      GeneratorURL: 'http://prom',
      Fingerprint: '0123456789abcdef',
    },
  ],
  NotificationReason: 'first notification',
  GroupLabels: { alertname: 'HighCpu' },
  CommonLabels: { alertname: 'HighCpu', instance: 'web-1' },
  CommonAnnotations: {},
  RouteLabels: {},
  ExternalURL: 'http://am',
};
const data = dataValue(NOTIFICATION);

function render(text: string, ...files: readonly string[]): string {
  const sources = files.map((source, i) => ({ name: `${i}.tmpl`, text: source }));
  return Templates.parse(sources).text(text, data, CONTEXT);
}

/** The error of a rendering that must fail. */
function faultOf(text: string, ...files: readonly string[]): TemplateError {
  try {
    render(text, ...files);
  } catch (error) {
    if (error instanceof TemplateError) return error;
    throw error;
  }
  throw new Error(`it renders: ${text}`);
}

describe('templates: one name space of several files', () => {
  it('refuses two templates of the same name in one file', () => {
    const text = '{{ define "a" }}1{{ end }}\n{{ define "a" }}2{{ end }}';
    expect(() => Templates.parse([{ name: 'a.tmpl', text }])).toThrow(
      'a.tmpl:2:1: multiple definition of template "a" in a.tmpl',
    );
  });

  it('takes the template of the last file, unless that one is blank', () => {
    const first = '{{ define "a" }}1{{ template "b" }}{{ end }}{{ define "b" }}b{{ end }}';
    expect(render('{{ template "a" }}', first, '{{ define "b" }}c{{ end }}')).toBe('1c');
    expect(render('{{ template "a" }}', first, '{{ define "b" }} \n{{ end }}')).toBe('1b');
  });

  it('has each file under its base name, with the text outside of its definitions', () => {
    const templates = Templates.parse([
      { name: 'old/body.tmpl', text: 'replaced' },
      {
        name: 't/body.tmpl',
        text: '{{ define "x" }}<{{ end }}about {{ template "x" }}{{ .Status }}',
      },
      { name: 'blank/body.tmpl', text: '{{ define "y" }}y{{ end }}\n' },
    ]);
    const text = '{{ template "body.tmpl" . }}';
    expect(templates.text(text, data, CONTEXT)).toBe('about <firing');
    expect(templates.has('t/body.tmpl')).toBe(false);
  });

  it('lets a text define templates for itself alone', () => {
    const templates = Templates.parse([{ name: 'a', text: '{{ define "a" }}file{{ end }}' }]);
    const own = '{{ define "a" }}text{{ end }}{{ template "a" }}';
    expect(templates.text(own, data, CONTEXT)).toBe('text');
    expect(templates.text('{{ template "a" }}', data, CONTEXT)).toBe('file');
  });

  it('names the file, the line and the column of a fault inside a template', () => {
    const fault = faultOf('{{ template "a" . }}', '{{ define "a" }}\n  {{ .Nope }}{{ end }}');
    expect(fault.position).toEqual({ file: '0.tmpl', line: 2, column: 6 });
    expect(fault.reason).toBe("can't evaluate field Nope in type template.Data");
  });
});

describe('templates: what a notification shows', () => {
  it('has the fields and methods of Alertmanager', () => {
    expect(render('{{ .NotificationReason }} {{ .GroupLabels }} {{ .RouteLabels.x }}')).toBe(
      'first notification alertname=HighCpu ',
    );
    expect(render('{{ .CommonLabels }} {{ .CommonLabels.Names.Join "/" }}')).toBe(
      'alertname=HighCpu, instance=web-1 alertname/instance',
    );
    expect(render('{{ (index .Alerts 0).EndsAt }}')).toBe('0001-01-01 00:00:00 +0000 UTC');
  });
});

describe('templates: no template holds the event loop or fills the memory', () => {
  const endless = '{{ define "a" }}{{ template "a" . }}{{ end }}{{ template "a" . }}';
  const doubled = `{{ $x := "0123456789" }}${'{{ $x = print $x $x }}'.repeat(60)}`;
  const ranges = `${'{{ range 1000 }}'.repeat(8)}x${'{{ end }}'.repeat(8)}`;

  it.each([
    ['templates that call each other', endless, 'over 100 levels deep'],
    ['ranges in ranges', ranges, `over ${TEMPLATE_LIMITS.steps} steps`],
    ['a range over a large number', '{{ range 1000000000000 }}{{ end }}', 'steps'],
    ['a text that doubles', `${doubled}{{ $x }}`, 'steps'],
    ['a text that doubles and is only counted', `${doubled}{{ len $x }}`, 'steps'],
    ['a wide number', '{{ printf "%9999999d" 1 }}', 'steps'],
    [
      'times that are read',
      '{{ range 9000 }}{{ $x := toDate "2006-01-02 15:04:05" "2026-01-02 15:04:05" }}{{ end }}',
      'steps',
    ],
    ['digits of floats', '{{ range 15000 }}{{ $x := printf "%.900f" 1e-300 }}{{ end }}', 'steps'],
    [
      'a text that is quoted',
      '{{ $x := printf "%9999s" "b" }}{{ range 200 }}{{ $y := printf "%q" $x }}{{ end }}',
      'steps',
    ],
    ['a width that is an argument', '{{ printf "%*s%*s" 999999 "a" 999999 "b" }}', 'steps'],
    ['many decimals', '{{ range 100 }}{{ printf "%.999999f" 0.1 }}{{ end }}', 'characters'],
    [
      'an expression over a long text',
      `{{ $x := printf "%99999s" "b" }}{{ range 99 }}{{ match "(a|b|c|d| )*z" $x }}{{ end }}`,
      'steps',
    ],
    [
      'an expression that reads on behind each match',
      '{{ $x := printf "%50000s" "b" }}{{ len (reReplaceAll " .*z| " "-" $x) }}',
      'steps',
    ],
    [
      'long texts that are compared',
      '{{ $x := printf "%99999s" "b" }}{{ $y := printf "%99999s" "b" }}{{ range 9999 }}{{ $z := eq $x $y }}{{ end }}',
      'steps',
    ],
    [
      'JSON of texts that are all escapes',
      `{{ range 500 }}{{ $x := toJson "${'<'.repeat(1_000)}" }}{{ end }}`,
      'steps',
    ],
    [
      'times of many days in a time zone',
      '{{ $t := now }}{{ range 9999 }}{{ $t = $t.AddDate 0 0 1 }}{{ $x := $t.Local.Hour }}{{ end }}',
      'steps',
    ],
  ])('%s', (_what, text, message) => {
    const fault = faultOf(text);
    expect(fault.reason).toContain(message);
    expect(fault.overLimit).toBe(true);
  });

  // With a time that grows with the square of the length these would take minutes.
  it('reads the long texts of senders once', () => {
    const spaces = `x${' '.repeat(500_000)}x`;
    const digits = `${'0'.repeat(300_000)}x`;
    const given = dataValue({ ...NOTIFICATION, ExternalURL: spaces, Receiver: digits });
    const shown = (text: string): string => Templates.parse([]).text(text, given, CONTEXT);
    expect(shown('{{ len (trimSpace .ExternalURL) }}')).toBe('500002');
    expect(() => shown('{{ humanizeDuration .Receiver }}')).toThrow('it is no number');
  });

  it('refuses an expression that is too large to compile', () => {
    expect(faultOf('{{ match "(((a{100}){100}){100})" "a" }}').reason).toContain(
      'it compiles to over',
    );
  });
});
