/** Converts the routes of an OnCall integration, and runs alerts through `tocsin test` to see who is paged. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../../../src/io/cli/check/test.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import { temporaryFolder } from '../../../cli/recording.ts';
import { ask } from '../../../replay/incident.ts';
import { notesOf, readOnCall } from './read.ts';

const PEOPLE = ['ana', 'ben', 'dev', 'emma'];

/** Each route pages one person, and the default route pages `fallback`. Returns the notes of the import. */
async function expectPages(
  type: string,
  routes: readonly (readonly [term: string, person: string])[],
  fallback: string | null,
  situations: readonly (readonly [body: object, paged: string | null])[],
): Promise<string> {
  const account = await readOnCall({
    chains: PEOPLE.map((id) => ({
      id,
      name: `to ${id}`,
      steps: [{ type: 'notify_persons', persons_to_notify: [`U${id.toUpperCase()}`] }],
    })),
    integrations: [
      {
        id: 'C',
        name: 'tool',
        type,
        key: 'k'.repeat(25),
        chain: fallback,
        routes: routes.map(([term, person]) => ({
          routing_type: term.startsWith('{{') ? 'jinja2' : 'regex',
          routing_regex: term,
          escalation_chain_id: person,
        })),
      },
    ],
  });
  const { definitions, notes } = convert(account, { template: null, secretFor: () => 'unused' });
  const config = {
    global: { smtp_from: 'tocsin@example.com', smtp_smarthost: '127.0.0.1:1' },
    route: { receiver: 'nobody' },
    receivers: [{ name: 'nobody' }],
    ...definitions,
  };
  const tests = situations.map(([body, paged]) => ({
    name: JSON.stringify(body),
    end: '2m',
    intakes: [{ intake: 'tool', at: '1m', body }],
    expect: {
      ...(paged !== null && { pages: [{ to: paged, at: '1m' }] }),
      none: PEOPLE.filter((name) => name !== paged).map((to) => ({ to })),
    },
  }));
  const folder = await temporaryFolder();
  await writeFile(path.join(folder, 'tocsin.yml'), JSON.stringify(config));
  await writeFile(path.join(folder, 'tests.yml'), JSON.stringify({ config: 'tocsin.yml', tests }));
  const { code, talk, text } = await ask(testCommand, path.join(folder, 'tests.yml'));
  expect({ code, output: text + talk }).toMatchObject({ code: 0 });
  expect(text + talk).not.toContain('template');
  return notesOf({ notes });
}

const group = (labels: object, annotations: object = {}) => ({
  receiver: 'db',
  alerts: [{ status: 'firing', labels: { alertname: 'Down', ...labels }, annotations }],
});

test('a pair matches among the labels and the annotations of an alert', async () => {
  const routes = [
    ['"namespace" *: *"ops-.*"', 'ana'],
    [String.raw`"team": "db"|"owner":\s*"dba`, 'ben'],
    ['"pod": ".*"', 'dev'],
  ] as const;
  const notes = await expectPages('alertmanager', routes, null, [
    [group({ namespace: 'ops-eu' }), 'ana'],
    [group({ namespace: 'devops-eu' }), null],
    [group({ team: 'db' }), 'ben'],
    [group({ team: 'web' }, { team: 'db' }), 'ben'],
    [group({}, { owner: 'dba-eu' }), 'ben'],
    [group({ pod: 'a' }), 'dev'],
  ]);
  expect(notes).not.toContain('action C');
});

test.each(['"receiver": "db"', 'db'])(
  'the route %s, which matched outside the alerts, needs attention and still pages',
  async (term) => {
    const notes = await expectPages('alertmanager', [[term, 'ana']], null, [[group({}), 'ana']]);
    expect(notes).toMatch(new RegExp(`action C: A route .*\\(${term}`));
  },
);

test('a route whose wildcard may span two fields needs attention and still pages', async () => {
  const body = { title: 'prod', message: 'database down' };
  const routes = [['prod.*database', 'ana']] as const;
  const notes = await expectPages('formatted_webhook', routes, null, [[body, 'ana']]);
  expect(notes).toContain('action C: A route');
});

test('a formatted webhook needs attention, because a recovery without alert_uid may close nothing', async () => {
  const notes = await expectPages('formatted_webhook', [], 'ana', [[{ title: 'Down' }, 'ana']]);
  expect(notes).toContain('action C: Check that the senders give each problem an alert_uid.');
});

test('a pair or a text matches at any depth of another body', async () => {
  const routes = [
    ['"env": "prod.*eu"', 'ana'],
    ['us-(east|west)', 'ben'],
  ] as const;
  await expectPages('formatted_webhook', routes, 'emma', [
    [{ title: 'Down', data: [{ env: 'production-eu' }] }, 'ana'],
    [{ env: 'prod', title: 'eu' }, 'emma'],
    [{ title: 'Down in us-west-2' }, 'ben'],
  ]);
});

test('a template may test annotations, parts of a text and regular expressions', async () => {
  const routes = [
    ['{{ "synthetic-" in payload.commonLabels.job }}', 'ana'],
    ['{{ payload.commonAnnotations.owner | regex_match("db|sql") }}', 'ben'],
    [
      '{{ payload.commonLabels.job | regex_search("db") and "x" not in payload.commonLabels.job }}',
      'dev',
    ],
  ] as const;
  await expectPages('grafana_alerting', routes, 'emma', [
    [group({ job: 'eu-synthetic-1' }), 'ana'],
    [group({}, { owner: 'sql team' }), 'ben'],
    [group({ job: 'mydb' }, { owner: 'mysql' }), 'dev'],
    [group({ job: 'xdb' }), 'emma'],
  ]);
});
