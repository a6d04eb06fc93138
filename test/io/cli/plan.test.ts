/** `tocsin plan`: its verdict, its sections and formats, its baseline, and what it does on a member. */

import { writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { marked } from 'marked';
import { describe, expect, test } from 'vitest';
import { checkCommand } from '../../../src/io/cli/check/check.ts';
import { runTool, runWhatIf } from '../../../src/io/cli/node-tools.ts';
import { planCommand } from '../../../src/io/cli/what-if/plan.ts';
import { whatIfRequest } from '../../../src/io/cli/what-if/remote-request.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { readOwnPart } from '../../../src/io/config/sharding/own-part.ts';
import { define } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';
import { ask, recorded, scenarioWith } from '../replay/incident.ts';
import { edited, history, hook, planOf, reload, SITE, written } from './plan-site.ts';

const TYPO = edited(SITE, ['severity="critical"', 'severity="critcal"']);
const CPU = { 'servers.a.cpu': 95 };

function defined(scenario: Scenario, kind: string, name: string, value: object): Scenario {
  const context = { applied: scenario.state.config.command, classicNames: false };
  const read = readDefinition(kind, name, JSON.stringify(value), context);
  if (!read.ok) throw new Error(read.message);
  return scenario.append(define({ kind, name, expected: null, definition: read.definition }));
}

test('a misspelt matcher fails with the verdict first, and says who would not have been paged', async () => {
  const folder = await recorded(history().readings(CPU).at('43:00'));

  const { code, text } = await ask(planCommand, folder, await written(TYPO));

  expect(text).toMatchInlineSnapshot(`
    "FAIL: 3 past incidents would have woken nobody, and 1 firing alert would stop paging.

    1 edit against the configuration in force
      route.routes.1.matchers: [severity="critical"] → [severity="critcal"]

    6 warnings
      no known alert has the severity "critcal" of the matcher severity="critcal" (hint: did you mean "critical"?)
      the alerts of the check HighCpu would no longer go to the policy urgent, but only to chat
      the alerts of the check DiskFull would no longer go to chat and the policy urgent, but only to storage-chat
      the alerts of the heartbeat backup would no longer go to the policy urgent, but only to chat
      after this change, no policy escalates 1 firing alert that had the policy "urgent": HighCpu{series="servers.a.cpu", severity="critical"} [f7020384fb9c5276] (hint: if you did not intend this, check the keys "matchers" and "escalation" of the routes and subscriptions)
      after this change, an alert with only the label severity="critical" wakes nobody; it had the policy "urgent" (hint: if you did not intend this, see its route with \`tocsin check routes FILE severity=critical\`)

    1 alert fires now
      HighCpu on servers.a.cpu would no longer go to the policy urgent, but only to chat

    From 2026-01-05 00:00Z to 2026-01-05 00:41Z, 7 notifications would have differed
      PERSON  PAGES BY DAY  PAGES AT NIGHT
      ana     0             3 → 0
      ben     0             1 → 0

    Other channels
      CHANNEL          NOTIFICATIONS  EARLIER  LATER
      chat/webhook[0]  5 → 4          0        0

    Incidents that would have been lost
      2026-01-05 00:02Z  HighCpu servers.a.cpu reached ana, ben, and would have woken nobody
      2026-01-05 00:20Z  HostDown reached ana, and would have woken nobody
      2026-01-05 00:41Z  HighCpu servers.a.cpu reached ana, and would have woken nobody
    "
  `);
  expect(code).toBe(1);
});

describe('only the edits count', () => {
  const older = edited(SITE, ['above: 90', 'above: 80']);
  const newer = SITE;
  /** HighCpu fired only because the threshold was lower then. */
  const week = () => {
    const scenario = scenarioWith(older).at('1:00').readings({ 'servers.a.cpu': 85 });
    scenario.at('4:00').readings({ 'servers.a.cpu': 20 }).at('15:00');
    return reload(scenario, newer).at('30:00');
  };

  test('an unchanged file differs in nothing, in plan and in what-if', async () => {
    const folder = await recorded(week());

    expect(await planOf(folder, `# Reformatted.\n${SITE}`)).toMatchObject({ code: 0, edits: [] });
    expect((await ask(whatIfCommand, folder, '--config', await written(SITE))).code).toBe(0);
  });

  test('what-if compares with the file at the end of its range, and takes the whole file from a point on', async () => {
    const folder = await recorded(week());
    const file = await written(SITE);
    const whatIf = async (...flags: readonly string[]) =>
      (await ask(whatIfCommand, folder, ...flags)).code;

    expect(await whatIf('--config', file, '--to', '2026-01-05T00:14:00Z')).toBe(1);
    expect(await whatIf('--config', `${file}@2026-01-05T00:00:30Z`)).toBe(1);
  });

  test('what-if keeps the edits of --config beside the edits of --set', async () => {
    const flags = [
      '--config',
      await written(TYPO),
      '--set',
      'checks.Swapping.above=60',
      '--fail-if-lost',
    ];

    expect((await ask(whatIfCommand, await recorded(week()), ...flags)).code).toBe(1);
  });

  test('an edit applies to the earlier file, and leaves its other settings alone', async () => {
    const plan = await planOf(
      await recorded(week()),
      edited(SITE, ['notify: [ana]', 'notify: [ben]']),
    );

    expect(plan.edits).toEqual(['escalations.urgent.steps.0.notify: [ana] → [ben]']);
    expect(plan.history.people).toMatchObject([
      { name: 'ana', a: 1, b: 0 },
      { name: 'ben', a: 0, b: 1 },
    ]);
    expect(plan.code).toBe(0);
  });

  test('an edit may name a person who was added after the incident', async () => {
    const withCy = edited(SITE, ['people:\n', `people:\n  - {name: cy, ${hook('cy')}}\n`]);
    const folder = await recorded(reload(history(), withCy).at('45:00'));

    const plan = await planOf(folder, edited(withCy, ['notify: [ana]', 'notify: [cy]']));

    expect(plan.history.people).toContainEqual(expect.objectContaining({ name: 'cy', a: 0, b: 2 }));
    expect(plan).toMatchObject({ code: 0, incomplete: [] });
  });

  test('an edit that an earlier file cannot take makes the answer incomplete', async () => {
    const missing = edited(SITE, ["swap', above: 50", "swap', missing: 1d"]);
    const folder = await recorded(reload(history(missing), SITE).at('45:00'));

    const plan = await planOf(folder, edited(SITE, ['above: 50', 'above: 60']));

    expect(plan).toMatchObject({ code: 3, incomplete: [expect.stringContaining('--from')] });
  });

  test('with --base, what the base has changed is not judged', async () => {
    const folder = await recorded(history());
    const base = await written(TYPO);

    const plan = await planOf(folder, edited(TYPO, ['above: 50', 'above: 60']), '--base', base);

    expect(plan).toMatchObject({
      code: 0,
      edits: ['checks.Swapping.above: 50 → 60'],
      history: { differences: 0 },
    });
    expect(plan.notes).toEqual([expect.stringContaining('--base differs')]);
  });
});

test('a file that removes what a definition of the API uses is refused, as a reload would refuse it', async () => {
  const check = { series: 'a.*', above: 1, routes: [{ receiver: 'storage-chat' }] };
  const folder = await recorded(defined(history(), 'checks', 'api', check).at('41:00'));

  const plan = await planOf(folder, SITE.replaceAll('storage-chat', 'disks'));

  expect(plan).toMatchObject({ code: 1, verdict: 'refused', firing: null, history: null });
  expect(plan.refusals).toEqual([expect.stringContaining('which the check "api" of the API uses')]);
});

test.for([
  ['above: 90', 'above: 99', 'would not be firing with these edits', true],
  ['servers.*.cpu', 'hosts.*.cpu', 'would end without a recovery', true],
  [
    'escalation: urgent',
    'escalation: urgent, receiver: storage-chat',
    'would go to storage-chat in place of chat',
    false,
  ],
  ['for: 1m', 'for: 1m, labels: {team: storage}', 'would also go to storage-chat', false],
] as const)('with %s changed to %s, a firing alert %s', async ([from, to, effect, isLost]) => {
  const folder = await recorded(history().readings(CPU).at('43:00'));

  const { firing } = await planOf(folder, edited(SITE, [from, to]));

  expect(firing).toMatchObject({ count: 1, changed: [{ effect, isLost }] });
});

test('an alert that has fired since before the range fails the plan if it would stop paging', async () => {
  const folder = await recorded(history().readings(CPU).at('59:00').readings(CPU));

  const plan = await planOf(folder, TYPO, '--from', '2026-01-05T00:58:00Z');

  expect(plan).toMatchObject({ code: 1, summary: '1 firing alert would stop paging.' });
});

test('a range that the log has lost in part is incomplete', async () => {
  const scenario = history();
  const cut = scenario.log.length;
  const folder = await recorded(
    scenario.readings({ 'servers.a.cpu': 1 }).at('50:00').readings(CPU),
    [cut],
    cut,
  );

  expect(await planOf(folder, edited(SITE, ['above: 50', 'above: 60']))).toMatchObject({
    code: 3,
    verdict: 'incomplete',
  });
});

test('--strict fails on a new warning in plan, and on any warning in check config', async () => {
  const text = edited(SITE, [', escalation: urgent', '']);
  const folder = await recorded(history(text));
  const file = await written(text);
  const check = async (...flags: readonly string[]) =>
    (await ask(checkCommand, 'config', ...flags)).code;

  expect(await planOf(folder, text)).toMatchObject({ code: 0, warnings: [{ isNew: false }] });
  expect(await planOf(folder, text, '--strict')).toMatchObject({ code: 0, verdict: 'ok' });
  expect(await planOf(folder, edited(text, ['*.swap', '*.swpa']), '--strict')).toMatchObject({
    code: 1,
    summary: expect.stringContaining('has 1 new warning,'),
  });
  expect([await check(file), await check(file, '--strict')]).toEqual([0, 1]);
  expect(await check(await written(SITE), '--strict')).toBe(0);
});

test('a review comment has at most 40 lines, and keeps the texts of users as text', async () => {
  const nasty = '<img src=x> [a](http://x.test) **b** | @all `c`\\n# d';
  const scenario = history();
  for (let i = 0; i < 30; i++)
    scenario.push({ alertname: `1. ${nasty} ${i}`, severity: 'critical' });
  const checks = Array.from(
    { length: 50 },
    (_, i) => `  - {name: C${i}, series: 'no.${i}', above: 1, annotations: {a: "${nasty}"}}\n`,
  );
  const folder = await recorded(scenario.at('42:00'));
  const file = await written(TYPO + checks.join(''));

  const comment = await ask(planCommand, folder, file, '-o', 'md');
  const screen = await ask(planCommand, folder, file);
  const whole = await ask(planCommand, folder, file, '--verbose');

  expect([comment.lines.length, screen.lines.length]).toEqual([40, 40]);
  expect(whole.lines.length).toBeGreaterThan(150);
  const html = marked.parse(comment.text);
  const tags = new Set(Array.from(html.matchAll(/<(\w+)/g), ([, tag]) => tag));
  expect(tags).toEqual(new Set('code h3 h4 li table tbody td th thead tr ul'.split(' ')));
  expect(html).toContain(
    '&lt;img src=x&gt; [a](<code>http://x.test</code>) **b** | <code>@all</code>',
  );
});

test('a checkout without its files of secrets has no edits, and the edit of a rule file is an edit', async () => {
  const text = `${edited(SITE, ['key: a-key-of-enough-characters', 'key_file: key'])}
intakes: [{name: probes, key_file: other-key}]
templates: ['*.tmpl']
monitors: [{name: p, prometheus: {url: 'http://127.0.0.1:1', rule_files: [rules.yml]}}]`;
  const checkout = async (forText: string, secrets = {}): Promise<string> => {
    const file = await written(text);
    const rules = `groups: [{name: g, rules: [{alert: Down, expr: up == 0, for: ${forText}}]}]`;
    for (const [name, content] of Object.entries({ 'rules.yml': rules, 'a.tmpl': '', ...secrets }))
      await writeFile(`${dirname(file)}/${name}`, content);
    return file;
  };
  const keys = {
    key: 'a-key-of-enough-characters',
    'other-key': 'another-key-of-enough-characters',
  };
  const { command } = await readConfigFile({ file: await checkout('1m', keys), needsKeys: true });
  const folder = await recorded(
    new Scenario({ config: null }).append({ kind: 'config', ...command }).wait('1m'),
  );
  const plan = async (...args: readonly string[]) => {
    const { talk, text: json } = await ask(planCommand, folder, ...args, '-o', 'json');
    expect(talk).toBe('');
    return JSON.parse(json);
  };

  expect(await plan(await checkout('1m'))).toMatchObject({
    verdict: 'ok',
    edits: [],
    warnings: [],
    notes: [],
  });
  // A base from `git show` lies in a folder without the rule files.
  for (const flags of [[], ['--base', await written(text)]])
    expect(await plan(await checkout('5m'), ...flags)).toMatchObject({
      verdict: 'ok',
      edits: ['rule Down: for 1m → 5m'],
    });
});

describe('with --sharding-config', () => {
  function clusterWith(sharding: string): Promise<string> {
    const { command } = readOwnPart(
      SITE,
      { file: 's.yml', text: sharding },
      { file: 'tocsin.yml' },
    );
    const scenario = new Scenario({ config: null }).append({ kind: 'config', ...command });
    return recorded(
      scenario.at('1:00').push({ alertname: 'HighCpu', severity: 'critical' }).at('3:00'),
    );
  }

  test('the notifying cluster judges its part, and says if the part of the shards may differ', async () => {
    const folder = await clusterWith('keep_checks: [Swapping]');
    const base = await written(SITE);
    const planWith = (from: string, to: string) =>
      planOf(folder, edited(SITE, [from, to]), '--base', base);

    expect(await planOf(folder, SITE)).toMatchObject({ code: 3, edits: [] });
    expect(await planOf(folder, TYPO)).toMatchObject({ code: 1, verdict: 'lost' });
    expect(await planWith('above: 90', 'above: 900')).toMatchObject({ code: 3, edits: [] });
    expect(await planWith('above: 50', 'above: 60')).toMatchObject({
      code: 0,
      edits: ['checks.Swapping.above: 50 → 60'],
      notes: [],
    });
  });

  test('a shard refers to the notifying cluster', async () => {
    const folder = await clusterWith(`shard: {name: a, of: [a, b]}
route: {receiver: up}
receivers: [{name: up, forward_configs: [{urls: ['http://127.0.0.1:1']}]}]`);

    await expect(planOf(folder, SITE)).rejects.toThrow('run tocsin plan on the notifying cluster');
  });
});

describe('a file of definitions', () => {
  const QUEUE = { series: 'queue.*', above: 10, severity: 'critical' };
  /** The check fired only because its threshold was lower then. */
  const week = () => {
    const scenario = defined(scenarioWith(SITE).at('0:30'), 'checks', 'Queue', QUEUE);
    scenario
      .at('1:00')
      .readings({ 'queue.a': 15 })
      .at('3:00')
      .readings({ 'queue.a': 0 })
      .at('10:00');
    defined(scenario, 'escalations', 'second', { steps: [{ notify: ['ben'], wait: '1h' }] });
    return defined(scenario, 'checks', 'Queue', { ...QUEUE, above: 20 }).at('20:00');
  };
  const fileWith = (keys: object, ...more: readonly object[]) =>
    JSON.stringify({ checks: [{ name: 'Queue', ...QUEUE, above: 20, ...keys }, ...more] });

  test('differs in nothing if it is unchanged', async () => {
    expect(await planOf(await recorded(week()), fileWith({}))).toMatchObject({
      code: 0,
      kind: 'definitions',
      edits: [],
    });
  });

  test('gives its edits to the earlier versions, with a policy that did not exist then', async () => {
    const plan = await planOf(
      await recorded(week()),
      fileWith({ routes: [{ escalation: 'second' }] }),
    );

    expect(plan.history.people).toMatchObject([
      { name: 'ana', a: 1, b: 0 },
      { name: 'ben', a: 0, b: 1 },
    ]);
    expect(plan.code).toBe(0);
  });

  test.for([[[]], [[3]]])('replays a new check, with snapshots at %j', async ([snapshots]) => {
    const added = { name: 'New', ...QUEUE, above: 12, routes: [{ escalation: 'second' }] };
    const from = snapshots.length === 0 ? [] : ['--from', '2026-01-05T00:00:45Z'];

    const plan = await planOf(await recorded(week(), snapshots), fileWith({}, added), ...from);

    expect(plan.history.people).toContainEqual(
      expect.objectContaining({ name: 'ben', a: 0, b: 1 }),
    );
  });

  test('fails if a page would be lost, and is refused with the place of its mistake', async () => {
    const folder = await recorded(week());

    expect(await planOf(folder, fileWith({ severity: 'warning' }))).toMatchObject({
      code: 1,
      verdict: 'lost',
    });
    expect(await planOf(folder, fileWith({ routes: [{ receiver: 'caht' }] }))).toMatchObject({
      code: 1,
      refusals: [
        expect.stringMatching(/new.yml:1:\d+: routes\[0\].receiver: there is no receiver "caht"/),
      ],
    });
  });

  test('with --base, keeps what somebody else has changed in the meantime', async () => {
    const base = await written(fileWith({ above: 10 }));

    const plan = await planOf(
      await recorded(week()),
      fileWith({ above: 10, for: '5s' }),
      '--base',
      base,
    );

    expect(plan.edits).toEqual(['checks.Queue.for is new: 5s']);
  });
});

describe('on a member', () => {
  async function memberWith(scenario: Scenario, snapshots: readonly number[] = []) {
    const node = { directory: await recorded(scenario, snapshots), lastIndex: scenario.log.length };
    const send = async (body: unknown) =>
      (await runWhatIf(Buffer.from(JSON.stringify(body)), node)).text();
    const plan = async (...args: readonly string[]) =>
      send((await whatIfRequest(['plan', ...args])).value);
    return { node, plan, send };
  }

  test('only the route for what-ifs runs a plan, and it finds the file among the flags', async () => {
    const { node, plan } = await memberWith(history());
    const file = await written(TYPO);
    const base = await written(SITE);

    expect(runTool(['plan', file], node).status).toBe(400);
    expect(await plan('--from', '2026-01-05', '--base', base, '--strict', file)).toMatch(
      /FAIL: 2 past incidents[^]*"exit":1/,
    );
  });

  test('a request cannot make the member read a file of its own', async () => {
    const { send } = await memberWith(history());
    const own = await written('route: {receiver: content_of_the_member}');
    const sent = (text: string) => ({
      files: [{ path: 'a.yml', text }],
      patterns: [{ pattern: own, paths: [own] }],
    });
    const withFile = (name: string) =>
      sent(edited(SITE, ["url: 'http://127.0.0.1:1/storage'", `url_file: ${name}`]));
    const args = ['plan', 'a.yml'];

    for (const body of [
      { args: ['plan', own] },
      { args: [...args, '--base', own], config: sent(SITE) },
      { args, config: sent(`${SITE}templates: ['${own}']`) },
    ])
      expect(await send(body)).toContain('is not among the files of the request');
    const existing = await send({ args, config: withFile(own) });
    const absent = await send({ args, config: withFile(`${own}x`) });
    expect(absent.replaceAll(`${own}x`, own)).toBe(existing);
  });

  describe('a right and a wrong guess of a secret get the same answer', () => {
    const ntfy = (server: string, topic: string): string =>
      `{api_url: 'http://127.0.0.1:${server}', topic: ${topic}}`;
    const file = edited(
      SITE,
      ['receivers:\n', `receivers:\n  - {name: phone, ntfy_configs: [${ntfy('1', 'hunter2')}]}\n`],
      ['a-key-of-enough-characters', 'hunter2-has-enough-characters'],
    );
    const guessed = (guess: string): string => file.replaceAll('hunter2', guess);
    const api = (keys: object): string =>
      JSON.stringify({ receivers: [{ name: 'api', webhook_configs: [keys] }] });
    const urlOf = (guess: string): string => `http://127.0.0.1:1/${guess}`;

    test.for<readonly [string, (guess: string) => string, ((guess: string) => string)?]>([
      ['in a file without edits', guessed],
      ['beside an edit', (guess) => edited(guessed(guess), ['above: 90', 'above: 91'])],
      ['in the base', () => edited(guessed('hunter0'), ['above: 90', 'above: 91']), guessed],
      ['on another server', (guess) => edited(guessed(guess), [":1', topic", ":2', topic"])],
      [
        'in a further channel',
        (guess) => edited(guessed('hunter0'), ['hunter0}', `hunter0}, ${ntfy('2', guess)}`]),
      ],
      ['in a definition', (guess) => api({ url: urlOf(guess) })],
      [
        'in a text beside a mask',
        (guess) => api({ url: '<secret>', payload: { text: urlOf(guess) } }),
      ],
    ])('%s', async ([, fileOf, baseOf]) => {
      const stored = { webhook_configs: [{ url: urlOf('hunter2') }] };
      const { send } = await memberWith(
        defined(history(file), 'receivers', 'api', stored).at('41:00'),
      );
      const sent = (text: string) => ({ files: [{ path: 'a.yml', text }] });
      const answerTo = async (guess: string): Promise<string> => {
        const args = ['plan', 'a.yml', '-o', 'json', ...(baseOf ? ['--base', 'a.yml'] : [])];
        const base = baseOf && sent(baseOf(guess));
        return (await send({ args, config: sent(fileOf(guess)), base })).replaceAll(guess, 'GUESS');
      };

      const right = await answerTo('hunter2');
      const wrong = await answerTo('hunter3');

      expect(right).toContain('"exit":0');
      expect(right).toBe(wrong);
    });

    const RENAMES = ['--set', 'receivers.hook.name=pager', '--set', 'route.receiver=pager'];
    const WHILE_FIRING = ['--from', '2026-01-05T00:12:00Z', '--warm-up', '0s'];

    // With people in the file, a receiver is recognised by its URL, and only a new URL is notified again.
    test.for([
      ['--config', 'a.yml', ...WHILE_FIRING],
      ['--config', 'a.yml@2026-01-05T00:12:00Z'],
      ['--config', 'b.yml@2026-01-05T00:12:00Z'],
      [
        ...RENAMES,
        '--set',
        `receivers.0.webhook_configs.0.url=${urlOf('hunter2')}`,
        ...WHILE_FIRING,
      ],
      ['--set', `receivers.api.webhook_configs.0.url=${urlOf('api/hunter2')}`, ...WHILE_FIRING],
    ])('in a what-if with %s %s', async (flags) => {
      const hook = `{name: hook, webhook_configs: [{url: '${urlOf('hunter2')}'}]}`;
      const site = `route: {receiver: hook}
receivers: [${hook}]
people: [{name: ana, webhook_configs: [{url: '${urlOf('ana')}'}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]`;
      const scenario = scenarioWith(site);
      defined(scenario, 'receivers', 'api', { webhook_configs: [{ url: urlOf('api/hunter2') }] });
      const check = { series: 'servers.*.cpu', above: 80, routes: [{ receiver: 'api' }] };
      defined(scenario, 'checks', 'Busy', check).at('1:00').readings({ 'servers.a.cpu': 95 });
      scenario.at('11:00').readings({ 'servers.a.cpu': 96 });
      const snapshots = [scenario.log.length];
      scenario.at('30:00').readings({ 'servers.a.cpu': 20 }).at('59:00').readings({ other: 1 });
      const { send } = await memberWith(scenario, snapshots);
      const answerTo = async (guess: string): Promise<string> => {
        const args = ['what-if', ...flags.map((each) => each.replace('hunter2', guess))];
        const renamed = site.replace('hunter2', guess).replaceAll(/\bhook\b/g, 'pager');
        const files = [
          { path: 'a.yml', text: renamed },
          { path: 'b.yml', text: renamed.replace('[{url:', '[{max_alerts: 50, url:') },
        ];
        return (await send({ args, config: { files } })).replaceAll(guess, 'GUESS');
      };

      const right = await answerTo('hunter2');
      const wrong = await answerTo('hunter3');

      expect(right).toMatch(/"exit":[01]/);
      expect(right).toBe(wrong);
    });
  });

  test.for([
    [
      'changed',
      edited(SITE, ['hunter2-chat', 'hunter3'], ['a-key-of-enough', 'hunter4-is-enough']),
    ],
    ['removed', edited(SITE, [`, ${hook('hunter2-chat')}`, ''])],
    ['invalid', edited(SITE, ['http://127.0.0.1:1/hunter2-chat', 'ftp://hunter3'])],
    ['masked', 'receivers: [{name: api, webhook_configs: [{url: <secret>, max_alerts: 1}]}]'],
    [
      'masked beside a mistake',
      'receivers: [{name: api, webhook_configs: [{url: <secret>, max_alerts: x}]}]',
    ],
  ])('a secret that is %s appears in no format', async ([, text]) => {
    const api = { webhook_configs: [{ url: 'http://127.0.0.1:1/hunter5' }] };
    const { plan } = await memberWith(defined(history(), 'receivers', 'api', api).at('41:00'));

    for (const format of ['text', 'md', 'json']) {
      const answer = await plan(await written(text), '-o', format);
      expect(answer).toMatch(/webhook|has no edits/);
      expect(answer).not.toMatch(/hunter|a-key-of/);
    }
  });
});
