/** `GET /tocsin/v1/rules` answers as `/api/v1/rules` of Prometheus does. */

import { expect, it } from 'vitest';
import { alertCommand } from '../../../../../src/io/cli/client/alert.ts';
import type { RulesAnswer } from '../../../../../src/io/service/api/rules.ts';
import { evaluationOf, ruleMonitors } from '../../../../support/rule-groups.ts';
import { config } from '../../../../support/scenario-config.ts';
import { Captured } from '../../../cli/recording.ts';
import { NOON, openHarness } from '../harness.ts';

const time = (ms: number): string => new Date(NOON + ms).toISOString();

it('lists rules with their health and alerts, and has the filters of Prometheus', async () => {
  const harness = await openHarness();
  const groups = async (query = '') =>
    ((await (await harness.get(`/tocsin/v1/rules?${query}`)).json()) as RulesAnswer).data.groups;
  expect(await (await harness.get('/tocsin/v1/rules')).json()).toEqual({
    status: 'success',
    data: { groups: [] },
  });
  const monitors = ruleMonitors('10s', { keepFiringFor: '1m' }, { name: 'Slow', for: '1m' });
  harness.node.fold([
    { kind: 'config', origin: '', source: '', externalUrl: null, config: config({ monitors }) },
  ]);
  expect((await groups())[0]?.rules[0]).toMatchObject({
    health: 'unknown',
    state: 'inactive',
    lastEvaluation: '0001-01-01T00:00:00Z',
  });

  harness.node.fold(evaluationOf(harness.node.view().state, NOON, { a: 97.5 }, { a: '+Inf' }));
  harness.clock.advance(10_000);
  harness.node.fold(evaluationOf(harness.node.view().state, NOON + 10_000, {}, 'timeout'));
  const [group] = await groups();
  expect(group).toMatchObject({
    name: 'hosts',
    file: 'rules.yml',
    interval: 10,
    limit: 0,
    lastEvaluation: time(10_000),
  });
  expect(group?.rules).toMatchObject([
    {
      type: 'alerting',
      query: 'up == 0',
      keepFiringFor: 60,
      state: 'firing',
      health: 'ok',
      alerts: [
        {
          labels: { alertname: 'Down', instance: 'a' },
          state: 'firing',
          activeAt: time(0),
          keepFiringSince: time(10_000),
          value: '9.75e+01',
        },
      ],
    },
    {
      duration: 60,
      state: 'pending',
      health: 'err',
      lastError: 'timeout',
      alerts: [{ value: '+Inf' }],
    },
  ]);

  expect(await groups('type=Alert&file[]=rules.yml&rule_group[]=a&rule_group[]=hosts')).toEqual([
    group,
  ]);
  expect(await groups('rule_name%5B%5D=Slow&exclude_alerts=true')).toMatchObject([
    { rules: [{ name: 'Slow', state: 'pending', alerts: [] }] },
  ]);
  for (const query of ['type=record', 'rule_name[]=a', 'rule_group[]=a', 'file[]=a']) {
    expect(await groups(query)).toEqual([]);
  }
  for (const query of ['type=other', 'exclude_alerts=maybe']) {
    expect((await harness.get(`/tocsin/v1/rules?${query}`)).status).toBe(400);
  }
});

it('says which alerts are stale, and serves ALERTS in a form that any Prometheus can scrape', async () => {
  const harness = await openHarness();
  const monitors = ruleMonitors('10s', {}, { name: 'Slow', for: '1m' });
  harness.node.fold([
    { kind: 'config', origin: '', source: '', externalUrl: null, config: config({ monitors }) },
  ]);
  const [evaluation] = evaluationOf(harness.node.view().state, NOON, { a: 1 }, { b: 1 });
  const [first, second] = evaluation?.results ?? [];
  if (evaluation === undefined || first === undefined || second === undefined)
    throw new Error('no result');
  // Both are the same series once their names are classic and `alertstate` is replaced.
  const appeared = ['firing', 'pending'].map((state) => ({
    labels: ['alertname', 'Down', 'alertstate', state, 'k8s.pod', '"a"\n\\'],
    annotations: [],
    value: '1',
  }));
  harness.node.fold([{ ...evaluation, results: [{ ...first, appeared }, second] }]);
  const answer = await harness.get('/tocsin/v1/rules/metrics');
  expect(answer.headers.get('content-type')).toContain('text/plain; version=0.0.4');
  const lines = answer.text.split('\n');
  expect(lines.filter((line) => line.startsWith('ALERTS{')).sort()).toEqual([
    String.raw`ALERTS{alertname="Down",alertstate="firing",k8s_pod="\"a\"\n\\"} 1`,
    'ALERTS{alertname="Slow",alertstate="pending",instance="b"} 1',
  ]);
  expect(lines).toContain(`ALERTS_FOR_STATE{alertname="Slow",instance="b"} ${NOON / 1_000}`);

  const views = async () => {
    const paths = ['rules', 'explain?alert=alertname%3DDown', 'alerts/details'];
    const texts = await Promise.all(
      paths.map(async (path) => (await harness.get(`/tocsin/v1/${path}`)).text),
    );
    return texts.map((text) => /"(stale|isStale)":(?!false)/.test(text));
  };
  harness.clock.advance(40_000);
  expect(await views()).toEqual([false, false, false]);
  harness.clock.advance(1_000);
  expect(await views()).toEqual([true, true, true]);
});

it('has no health for a rule from a change of its query until its next evaluation', async () => {
  const harness = await openHarness();
  const healthWith = async (expr: string) => {
    const monitors = ruleMonitors('10s', {}).map((monitor) => ({
      ...monitor,
      ruleGroups: (monitor.ruleGroups ?? []).map((group) => ({
        ...group,
        rules: group.rules.map((rule) => ({ ...rule, expr })),
      })),
    }));
    harness.clock.advance(5_000);
    harness.node.fold([
      { kind: 'config', origin: '', source: '', externalUrl: null, config: config({ monitors }) },
    ]);
    const answer = (await (await harness.get('/tocsin/v1/rules')).json()) as RulesAnswer;
    return answer.data.groups[0]?.rules[0]?.health;
  };
  const evaluate = () =>
    harness.node.fold(evaluationOf(harness.node.view().state, harness.clock.now(), {}));
  expect(await healthWith('up == 0')).toBe('unknown');
  evaluate();
  expect(await healthWith('up == 0')).toBe('ok');
  expect([await healthWith('up == 1'), await healthWith('up == 1')]).toEqual([
    'unknown',
    'unknown',
  ]);
  evaluate();
  expect(await healthWith('up == 1')).toBe('ok');
});

it('marks a stale alert in the table of alert ls, and not in its other formats', async () => {
  const harness = await openHarness();
  const monitors = ruleMonitors('10s', {}, { name: 'Slow' });
  harness.node.fold([
    { kind: 'config', origin: '', source: '', externalUrl: null, config: config({ monitors }) },
  ]);
  harness.node.fold(evaluationOf(harness.node.view().state, NOON, { a: 1 }, { a: 1 }));
  harness.clock.advance(50_000);
  harness.node.fold(evaluationOf(harness.node.view().state, NOON + 50_000, 'timeout', { a: 1 }));
  const states = async (format: string) => {
    const stdout = new Captured();
    const stderr = new Captured();
    const args = ['ls', '-o', format, '--url', harness.url, '--timeout', '1m'];
    await alertCommand({ stdout, stderr, finish: () => undefined }).parseAsync(args, {
      from: 'user',
    });
    return stdout.lines
      .slice(1)
      .map((line) => /^(\w+)\W+(active(?:,stale)?)/.exec(line)?.slice(1).join(' ') ?? line)
      .sort();
  };
  expect(await states('table')).toEqual(['Down active,stale', 'Slow active']);
  expect(await states('csv')).toEqual(['Down active', 'Slow active']);
});
