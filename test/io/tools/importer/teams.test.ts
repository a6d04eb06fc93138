/** `tocsin import --teams` writes the teams of each vendor, and gives each team the items that only it owns. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { keyHashOf } from '../../../../src/io/base/lib/key-hash.ts';
import type { Account } from '../../../../src/io/tools/importer/account.ts';
import type { Conversion } from '../../../../src/io/tools/importer/conversion.ts';
import { convert } from '../../../../src/io/tools/importer/write/convert.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { scratch } from '../../../system/blackbox/program.ts';
import { openHarness } from '../../daemon/http/harness.ts';
import { EXAMPLE as ONCALL } from './oncall/example.ts';
import { changing, readOnCall } from './oncall/read.ts';
import { exampleAccount, named, team } from './opsgenie/example.ts';
import { opsgenieMock } from './opsgenie/mock.ts';
import { EXAMPLE as PAGERDUTY } from './pagerduty/example.ts';
import { mockPagerDuty } from './pagerduty/mock.ts';
import { read as readPagerDuty } from './pagerduty/reading.ts';
import { serveVendor } from './support/vendor-server.ts';

function converted(account: Account, withTeams = true): Conversion {
  return convert(account, { template: null, withTeams, secretFor: (_, id) => keyHashOf(id) });
}

/** Returns the team of each definition that has one, by `SECTION/NAME`. */
function ownersIn({ definitions }: Conversion): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(definitions).flatMap(([section, items]) =>
      items.flatMap(({ name, team: own }) => (own ? [[`${section}/${name}`, own]] : [])),
    ),
  );
}

it('converts saved answers of Opsgenie with teams, and a node accepts the file', async () => {
  const example = exampleAccount();
  const schedules = example.schedules.map((each, i) => ({
    ...each,
    rotations: each.rotations.slice(0, 1),
    ...(i === 0 && { ownerTeam: named(team('platform')) }),
  }));
  const server = await serveVendor(opsgenieMock({ ...example, schedules }));
  onTestFinished(() => server.close());
  const home = await scratch();
  const folder = path.join(home, 'moved');
  const token = path.join(home, 'token');
  await writeFile(token, example.token);
  const fetch = ['--api-url', server.url, '--token-file', token, '--save', folder];
  const without = await inProcess('import', 'opsgenie', ...fetch, '--out', '-');
  expect(without.stdout).not.toMatch(/^teams:|^ {4}team: |name: [\w-]+, team:/m);

  const { stdout: report } = await inProcess('import', 'opsgenie', '--saved', folder, '--teams');

  expect(report.replace(/\s+/g, ' ')).toMatch(/^Imported from Opsgenie: [^.]*, 2 teams\./);
  const smtp = "global: {smtp_from: a@example.test, smtp_smarthost: '127.0.0.1:1'}";
  const { url } = await openHarness({}, {}, undefined, smtp);
  const applied = await inProcess('definition', 'apply', `${folder}/definitions.yml`, '--url', url);
  expect(applied).toMatchObject({ code: 0 });
  const listed = await inProcess('definition', 'ls', '-o', 'csv', '--url', url);
  const rows = listed.stdout.split(/\r?\n/).map((line) => line.split(','));
  const owned = rows
    .filter((row) => row.at(-1) !== '')
    .map((row) => [...row.slice(0, 2), row.at(-1)].join(' '));
  expect(owned).toMatchInlineSnapshot(`
    [
      "kind name team",
      "heartbeats nightly_backup platform",
      "schedules platform_schedule platform",
      "schedules platform_schedule-next platform",
      "escalations payments_escalation payments",
      "escalations platform_escalation platform",
      "intakes payments-cloudwatch payments",
      "intakes platform-prometheus platform",
    ]
  `);
  const exported = await inProcess('definition', 'export', '--url', url);
  expect(exported.stdout.slice(exported.stdout.indexOf('\nteams:'))).toMatchInlineSnapshot(`
    "
    teams:
      - name: payments
        people: [dev, eve]
      - name: platform
        people: [ana, ben, chloe]
    "
  `);
});

it('gives an item of PagerDuty that has two teams to neither, and says so', async () => {
  const [web, db] = ['Web Shop', 'Databases'].map((summary) => ({ id: `T${summary[0]}`, summary }));
  const mock = mockPagerDuty(PAGERDUTY);
  const withTeams = (items: readonly object[]): object[] =>
    items.map((item, i) => ({ ...item, teams: [[web], [web, db]][i] ?? [] }));
  const account = await readPagerDuty({}, (request) => {
    if (request.path === '/teams')
      return { status: 200, body: { teams: [{ id: 'TE', name: 'Empty' }], more: false } };
    const field = request.path.slice(1);
    const answer = mock(request);
    const body = answer.body as Record<string, readonly object[] | undefined>;
    const items = request.query.get('offset') === '0' ? body[field] : undefined;
    return items && { ...answer, body: { ...body, [field]: withTeams(items) } };
  });

  const conversion = converted(account);

  expect(conversion.definitions.teams).toMatchInlineSnapshot(`
    [
      {
        "name": "databases",
        "people": [
          "ben",
        ],
      },
      {
        "name": "empty",
      },
      {
        "name": "web-shop",
        "people": [
          "ana",
          "ben",
        ],
      },
    ]
  `);
  expect(ownersIn(conversion)).toMatchInlineSnapshot(`
    {
      "escalations/platform": "web-shop",
      "intakes/checkout-amazon-cloudwatch": "web-shop",
      "intakes/checkout-prometheus": "web-shop",
      "schedules/platform-primary": "web-shop",
    }
  `);
  const shared = conversion.notes.filter(({ text }) => text.startsWith('Several teams'));
  expect(new Set(shared.map(({ detail, subject }) => `${subject?.kind}: ${detail}`))).toEqual(
    new Set(['schedule', 'policy', 'intake'].map((kind) => `${kind}: databases, web-shop`)),
  );
  expect(ownersIn(converted(account, false))).toEqual({});
});

it("takes the names of OnCall's teams from its list of teams", async () => {
  const changes = ['schedules', 'escalation_chains', 'integrations'].map((list) =>
    changing(list, (item) => ({ ...item, team_id: 'TPLATFORM' })),
  );
  const teams = { next: null, results: [{ id: 'TPLATFORM', name: 'Platform' }] };
  const account = await readOnCall(ONCALL, (answer, request) =>
    request.path === '/api/v1/teams/'
      ? { status: 200, body: teams }
      : changes.reduce((each, change) => change(each, request), answer),
  );

  const { definitions } = converted(account);

  expect(definitions.teams).toMatchInlineSnapshot(`
    [
      {
        "name": "platform",
        "people": [
          "ana",
          "ben",
          "chloe",
        ],
      },
    ]
  `);
  const { escalations, heartbeats, intakes, schedules } = definitions;
  for (const items of [schedules, escalations, intakes, heartbeats])
    expect(new Set(items.map((item) => item['team']))).toEqual(new Set(['platform']));
});
