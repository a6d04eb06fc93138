/** Settings of monitors that would have no effect, and their secrets. */

import { expect, test } from 'vitest';
import { redactedConfig } from '../../../src/io/cli/snapshot/snapshot-redact.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { redactSecrets } from '../../../src/io/config/redact.ts';
import { shareableConfig } from '../../../src/io/tools/pipeline-test/shareable-config.ts';
import type { AppliedConfig } from '../../../src/projections/fold/state/state.ts';
import { BASE, configOf, warningsOf } from './reading.ts';

const graphite = (keys: string): string => `${BASE}monitors: [{name: g, graphite: {${keys}}}]\n`;

const checked = (target: string): string[] =>
  warningsOf(
    `${graphite(`url: 'http://g', targets: ['${target}']`)}checks: [{name: A, series: '${target.replaceAll(' ', '')}', above: 1}]`,
  );

test.each([
  ['sumSeries(web.{a,b}.rps)', 'braces and brackets are a choice'],
  ['sumSeries(web.[12].rps)', 'braces and brackets are a choice'],
  ['summarize(web.rps, "1min")', 'the result of summarize a name of its own'],
  ['sum(web.*.rps)', 'the result of sum a name of its own'],
])('a check on the text of %s is told to use alias', (target, why) => {
  expect(checked(target)).toEqual([expect.stringMatching(`checks.0..series: .*${why}.*alias`)]);
});

test.each(['sumSeries(web.*.rps)', 'web.{a,b}.rps'])('a check on %s needs no alias', (target) => {
  expect(checked(target)).toEqual([]);
});

test('from may be in the URL; a parameter that is replaced is a warning', () => {
  const [monitor] = configOf(graphite("url: 'http://g/?from=-1h', targets: [a]")).monitors;

  expect(JSON.parse(monitor?.settings ?? '')).toMatchObject({ from: '-1h' });
  expect(
    warningsOf(graphite("url: 'http://g/?from=-1h&format=csv', from: -2h, targets: [a]")),
  ).toEqual([
    expect.stringContaining('format is replaced by json'),
    expect.stringContaining('from is replaced by -2h'),
  ]);
});

test('files of http_config are relative to the configuration, and are listed', () => {
  const source = graphite(
    "url: 'http://g', targets: [a], http_config: {tls_config: {ca_file: ca.pem}}",
  );
  const read = readConfig(source, { file: 'conf/tocsin.yml' });

  expect(read.ok && read.command.config.monitors[0]?.settings).toContain('"ca_file":"conf/ca.pem"');
  expect(read).toMatchObject({ files: [{ name: 'ca.pem' }] });
});

test.each([
  'authorization: {credentials: canary1}, proxy_url: "http://me:canary2@proxy:3128"',
  'basic_auth: {username: me, password: canary1}, tls_config: {cert: a, key: canary2}',
  'oauth2: {client_id: me, client_secret: canary1, token_url: "http://id"}',
  'http_headers: {X-Org: {secrets: [canary1]}, X-Api-Key: {values: [canary2]}}',
])('%s is hidden where the configuration is shown or shared', (keys) => {
  const source = graphite(`url: 'http://g/?token=canary3', targets: [a], http_config: {${keys}}`);
  const command = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
  const shown = redactedConfig({ command } as AppliedConfig, redactSecrets);

  expect(command.config.monitors[0]?.settings).toContain('canary1');
  expect(JSON.stringify([shown, shareableConfig(command, 'a.yml')])).not.toContain('canary');
});
