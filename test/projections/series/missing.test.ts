/** `missing`: the check on absent readings. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { check, config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

/**
 * `missing: 10m`. The time of the last reading is kept in steps of a tenth, so the alert comes
 * between 10 and 11 minutes after it.
 */
function watching(series: string, missing = '10m'): Config {
  return config({
    route: route({ wait: '0s' }),
    checks: [check({ name: 'Silent', series, missing })],
  });
}

describe('a series that was seen', () => {
  it('fires ten to eleven minutes after its last reading', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    for (let minute = 0; minute < 20; minute++)
      scenario.at(`${minute}:30`).reading('servers.a.up', 1);
    scenario.at('29:30');
    expect(scenario.timeline('firing')).toEqual([]);

    scenario.at('30:30');
    expect(scenario.timeline('firing')).toEqual(['30:30 firing Silent(servers.a.up)']);
  });

  it('gets readings, is resolved, gets none again, fires again', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('30:00').reading('servers.a.up', 1).at('1:00:00');
    expect(scenario.timeline('firing', 'resolved')).toEqual([
      '11:00 firing Silent(servers.a.up)',
      '30:00 resolved Silent(servers.a.up): recovered',
      '41:00 firing Silent(servers.a.up)',
    ]);
  });

  it('that is permanently gone does not fire for ever', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('1:00:00');
    expect(nextTimer(scenario.state.foldTimers)).toBeGreaterThan(scenario.now + 3_600_000);
  });
});

describe('a series that was never seen', () => {
  it('fires if the pattern names it, because then it must exist', () => {
    const scenario = new Scenario({ config: watching('backups.nightly.done') });
    scenario.at('20:00');
    expect(scenario.notified()).toEqual([
      '11:00 team | first notification | firing Silent(backups.nightly.done)',
    ]);
  });

  it('does not fire if the pattern has a wildcard, because its name is unknown', () => {
    const scenario = new Scenario({ config: watching('backups.*.done') });
    scenario.reading('something.else', 1).at('1:00:00');
    expect(scenario.notified()).toEqual([]);
  });

  it('is known by its tags in any order', () => {
    const scenario = new Scenario({ config: watching('backup;site=b;host=a') });
    for (let minute = 0; minute < 30; minute++) {
      scenario.at(`${minute}:00`).reading('backup;host=a;site=b', 1);
    }
    expect(scenario.notified()).toEqual([]);
  });
});

describe('a time in which no node listened', () => {
  it('does not count as missing readings: the period goes on with the new leader', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('1:00').dies().at('20:00').leads('node-2');
    expect(scenario.notified()).toEqual([]);

    scenario.at('29:59');
    expect(scenario.notified()).toEqual([]);
    scenario.at('30:00');
    expect(scenario.notified()).toEqual([
      '30:00 team | first notification | firing Silent(servers.a.up)',
    ]);
  });

  it('and a fast fail-over delays the alert only by its length', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).reading('servers.b.up', 1);
    scenario.at('1:00').reading('servers.b.up', 1).dies().at('1:02').leads('node-2');
    scenario.at('11:30');
    expect(scenario.notified()).toEqual([
      '11:02 team | first notification | firing Silent(servers.a.up)',
    ]);
  });
});

describe('a reload that changes no `missing` check', () => {
  it('sets no timer again', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.readings(
      Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`servers.${i}.up`, 1])),
    );
    const { foldTimers } = scenario.at('5:00').state;

    scenario.config({ ...watching('servers.*.up'), route: route({ wait: '5s' }) });

    expect(scenario.state.foldTimers).toBe(foldTimers);
  });

  it('changes no time at which an alert fires or ends, among any other reloads and readings', async () => {
    const series = fc.constantFrom('servers.a.up', 'servers.b.up');
    const pattern = fc.constantFrom('servers.*.up', 'servers.*.up', 'servers.a.up');
    const reload = fc.tuple(pattern, fc.constantFrom('10m', '10m', '4m'));
    const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 900 }), fc.oneof(series, reload)));
    await fc.assert(
      fc.property(steps, (all) => {
        const [before, now] = [5, 6].map((reducers) => {
          const scenario = new Scenario({ config: watching('servers.*.up'), reducers });
          for (const [seconds, step] of all) {
            scenario.wait(`${seconds}s`);
            if (typeof step === 'string') scenario.reading(step, 1);
            else scenario.config(watching(...step));
          }
          return scenario.wait('20m').timeline('firing', 'resolved');
        });
        expect(now).toEqual(before);
      }),
      { numRuns: thorough(100, 30) },
    );
  });
});

describe('a reload', () => {
  it('continues the period: a missing series stays missing', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('9:00').config(watching('servers.*.up')).at('12:00');
    expect(scenario.timeline('firing')).toEqual(['11:00 firing Silent(servers.a.up)']);
  });

  it('that shortens the period counts from the last reading', () => {
    const scenario = new Scenario({ config: watching('servers.*.up', '1h') });
    scenario
      .reading('servers.a.up', 1)
      .at('9:00')
      .config(watching('servers.*.up', '10m'))
      .at('12:00');
    expect(scenario.timeline('firing')).toEqual(['11:00 firing Silent(servers.a.up)']);
  });

  it('while it is missing keeps the alert, and its notification is not repeated', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('12:00').config(watching('servers.*.up')).at('1:00:00');
    expect(scenario.notified()).toEqual([
      '11:00 team | first notification | firing Silent(servers.a.up)',
    ]);
    expect(scenario.timeline('firing')).toHaveLength(1);
  });

  it('at the time of the check leaves no timer of the old configuration', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('5:00').reading('servers.a.up', 1);
    scenario.at('10:59').dies().at('11:00').config(config());
    expect(scenario.state.foldTimers).toEqual({});
  });

  it('that drops the check removes the timers', () => {
    const scenario = new Scenario({ config: watching('servers.*.up') });
    scenario.reading('servers.a.up', 1).at('5:00').config(config());
    expect(scenario.state.seen).toEqual({});
    expect(scenario.state.foldTimers).toEqual({});
  });
});
