/** What the tools say that a reload changed: everything that is applied, and nothing else. */

import { describe, expect, test } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { report } from '../../../src/io/cli/history/report.ts';
import {
  changesBetween,
  type Applied,
} from '../../../src/io/replay/timeline/configuration-changes.ts';
import { DEFAULT_STATE_LIMITS } from '../../../src/projections/fold/state/state-limits.ts';
import {
  check,
  config,
  inhibit,
  interval,
  receiver,
  route,
} from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { Captured } from '../cli/recording.ts';
import { ask, recorded } from './incident.ts';

const WARNING = check({ above: 80, labels: { severity: 'warning' } });
const CRITICAL = check({ above: 95, labels: { severity: 'critical' } });

const PLAIN: Applied = {
  origin: 'tocsin.yml',
  source: 'global: {slack_api_url: https://slack.example/one}\n',
  externalUrl: null,
  config: config({ checks: [WARNING, CRITICAL] }),
};

function withConfig(parts: Partial<Config>): Applied {
  return { ...PLAIN, config: { ...PLAIN.config, ...parts } };
}

/** Each value that differs from this one in one number, text or flag, or by one item of a list of objects. */
function* variantsOf(value: unknown, path: string): Generator<readonly [string, unknown]> {
  if (typeof value === 'number') yield [path, value + 1_000];
  else if (typeof value === 'string') yield [path, `${value}x`];
  else if (typeof value === 'boolean') yield [path, !value];
  else if (Array.isArray(value)) {
    if (typeof value[0] === 'object') {
      yield [`${path} without its first`, value.slice(1)];
      yield [`${path} with its first twice`, [value[0], ...(value as unknown[])]];
      if (value.length > 1) yield [`${path} reversed`, value.toReversed()];
    }
    for (const [i, item] of value.entries()) {
      for (const [at, other] of variantsOf(item, `${path}.${i}`)) yield [at, value.with(i, other)];
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, item] of Object.entries(value)) {
      for (const [at, other] of variantsOf(item, `${path}.${key}`)) {
        yield [at, { ...value, [key]: other }];
      }
    }
  }
}

describe('the changes between two configurations', () => {
  test('include `stale_after` of a plain check', () => {
    const changed = withConfig({ checks: [{ ...WARNING, staleAfterMs: 60_000 }, CRITICAL] });
    expect(JSON.stringify(changesBetween(PLAIN, changed))).toContain('stale_after');
  });

  test('leave out no value but the path and the text of the file', () => {
    // A new field does not compile until it is here.
    const whole: Required<Applied> = {
      ...PLAIN,
      externalUrl: 'http://tocsin.example',
      limits: DEFAULT_STATE_LIMITS,
      templates: ['a', 'b'].map((name) => ({ name, text: name })),
      routeLabels: [{ route: 1, labels: ['owner', 'dba'] }],
      config: {
        resolveTimeoutMs: 60_000,
        route: route({ to: 'ops', routes: [route({ to: 'db', when: ['team=db'] })] }),
        receivers: [receiver('ops'), receiver('db')],
        inhibitRules: [inhibit('a=1', 'b=1', 'c'), inhibit('a=2', 'b=2')],
        timeIntervals: [interval('night', {})],
        checks: [WARNING, CRITICAL, check({ name: 'Other', annotations: { summary: 'high' } })],
        monitors: [{ name: 'm', type: 'host', intervalMs: 1, timeoutMs: 1, settings: '{}' }],
      },
    };
    const ignored = [...variantsOf(whole, '')]
      // The type of a condition has few values.
      .filter(([path]) => !path.endsWith('.condition.kind'))
      .filter(([, other]) => changesBetween(whole, other as Applied).length === 0);
    expect(ignored.map(([path]) => path)).toEqual(['.origin', '.source']);
  });

  test('name limits as the file does, and take absent ones for the defaults', () => {
    const limits = { ...DEFAULT_STATE_LIMITS, maxAlerts: 5, seriesExpiryMs: 3_600_000 };
    expect(changesBetween(PLAIN, { ...PLAIN, limits })).toEqual([
      'limits: series_expiry 1d → 1h',
      'limits: max_alerts 1000000 → 5',
    ]);
    expect(changesBetween(PLAIN, { ...PLAIN, limits: DEFAULT_STATE_LIMITS })).toEqual([]);
  });

  test('quote neither a template nor the external URL', () => {
    const before = { ...PLAIN, templates: [{ name: 'a.tmpl', text: 'one' }] };
    const templates = [{ name: 'a.tmpl', text: 'hunter2' }];
    expect(changesBetween(before, { ...PLAIN, templates, externalUrl: 'http://u:p@h' })).toEqual([
      'template file a.tmpl: new text',
      'other external URL',
    ]);
  });

  test('tell checks of one name apart by their labels', () => {
    expect(changesBetween(PLAIN, PLAIN)).toEqual([]);
    expect(changesBetween(PLAIN, withConfig({ checks: [CRITICAL] }))).toEqual([
      'check HighCpu{severity="warning"} is gone',
    ]);
    const checks = [{ ...WARNING, forMs: 5_000 }, CRITICAL];
    expect(changesBetween(PLAIN, withConfig({ checks }))).toEqual([
      'check HighCpu{severity="warning"}: for 0s → 5s',
    ]);
  });
});

describe('a reload of the same text', () => {
  function reloaded(after: Applied): Promise<string> {
    const scenario = new Scenario({ config: null }).append({ kind: 'config', ...PLAIN });
    return recorded(scenario.at('1:00').append({ kind: 'config', ...after }));
  }

  async function reported(directory: string): Promise<string> {
    const stdout = new Captured();
    const stderr = new Captured();
    await report({ directory, range: { from: null, to: null }, output: 'md' }, { stdout, stderr });
    return stdout.text.replaceAll('\\', '');
  }

  test('that applies other limits is a change for every tool', async () => {
    const folder = await reloaded({ ...PLAIN, limits: { ...DEFAULT_STATE_LIMITS, maxAlerts: 5 } });
    const change = 'limits: max_alerts 1000000 → 5';

    const log = (await ask(configCommand, 'log', folder)).lines.at(-1);
    expect(log).toContain(change);
    expect(log).not.toContain('as config:1');
    expect((await ask(configCommand, 'diff', folder)).lines).toContain(`# ${change}`);
    expect((await ask(replayCommand, folder, '--full')).lines.join('\n')).toContain(change);
    expect(await reported(folder)).toContain(change);
    expect(await reported(folder)).not.toContain('The lines that changed');
  });

  test('is not claimed where a secret differs', async () => {
    const folder = await reloaded({ ...PLAIN, source: PLAIN.source.replace('one', 'two') });
    const { talk } = await ask(configCommand, 'diff', folder);
    expect(talk).toBe('note: the texts differ only in what is redacted\n');
  });
});
