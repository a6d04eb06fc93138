/** Silences mute alerts on request (Alertmanager's `silence` package). */

import { describe, expect, it } from 'vitest';
import { silenceStatus } from '../../../src/projections/fold/alerting/muting/silences.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { Scenario } from '../../support/scenario.ts';

const down = (host: string) => ({ alertname: 'Down', host });
const LONG = { until: '23:00:00' };

function statusOf(scenario: Scenario, id: string): string {
  const silence = get(scenario.state.silences, id);
  return silence === undefined ? 'unknown' : silenceStatus(silence, scenario.now);
}

describe('an active silence', () => {
  it('withholds the notification with its reason; when it ends, the notification comes with the next tick', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['alertname=Down'], { until: '7:00' }).push(down('a'), LONG).at('15:00');
    expect(scenario.withheld().slice(0, 2)).toEqual([
      '0:30 team | every alert is muted | silence:s1',
      '5:30 team | every alert is muted | silence:s1',
    ]);
    expect(scenario.notified()).toEqual(['10:30 team | first notification | firing Down(a)']);
  });

  it('mutes the alerts that it matches and no others', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=~"a|b"'], { until: '1:00:00' });
    scenario.push(down('a'), LONG).push(down('ab'), LONG).push(down('b'), LONG).at('1:00');
    expect(scenario.notified()).toEqual(['0:30 team | first notification | firing Down(ab)']);
  });

  it('that is expired early: the next tick notifies', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).push(down('a'), LONG);
    scenario.at('2:00').unsilence('s1').at('6:00');
    expect(scenario.notified()).toEqual(['5:30 team | first notification | firing Down(a)']);
  });

  it('that ends before the tick withholds nothing', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '0:29' }).push(down('a'), LONG).at('1:00');
    expect(scenario.notified()).toEqual(['0:30 team | first notification | firing Down(a)']);
  });

  it('that ends with the tick has ended', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '0:30' }).push(down('a'), LONG).at('1:00');
    expect(scenario.notified()).toEqual(['0:30 team | first notification | firing Down(a)']);
  });

  it('after a notification: the end of a silenced alert is not notified, and its next firing is', () => {
    const scenario = new Scenario();
    scenario.push(down('a'), LONG).push(down('b'), LONG).at('1:00');
    scenario.silence('s1', ['host=a'], { until: '12:00' });
    scenario.at('2:00').push(down('a'), { from: '0:00', until: '2:00' });
    scenario.at('13:00').push(down('a'), LONG).at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a) Down(b)',
      '15:30 team | new alerts added | firing Down(a) Down(b)',
    ]);
  });
});

describe('a pending silence', () => {
  it('begins at its time', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { from: '3:00', until: '8:00' }).push(down('a'), LONG);
    expect(statusOf(scenario, 's1')).toBe('pending');
    scenario.at('1:00').push(down('a2'), LONG);

    scenario.at('3:00');
    expect(statusOf(scenario, 's1')).toBe('active');
    scenario.at('6:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '5:30 team | new alerts added | firing Down(a2)',
    ]);
  });
});

describe('an edit', () => {
  it('of the end changes an active silence in place', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).at('10:00');
    scenario.silence('s2', ['host=a'], { edits: 's1', from: '0:00', until: '2:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's2')]).toEqual(['active', 'unknown']);
    scenario.at('1:30:00');
    expect(statusOf(scenario, 's1')).toBe('active');
  });

  it('of the matchers ends the old one and begins a new one', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).at('10:00');
    scenario.silence('s2', ['host=b'], { edits: 's1', from: '0:00', until: '1:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's2')]).toEqual(['expired', 'active']);
    expect(get(scenario.state.silences, 's2')?.startsAt).toBe(scenario.now);
  });

  it('of an active silence to another start replaces it', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).at('10:00');
    scenario.silence('s2', ['host=a'], { edits: 's1', from: '0:02', until: '1:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's2')]).toEqual(['expired', 'active']);
  });

  it('of a pending silence may move its start, but not into the past', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { from: '30:00', until: '1:00:00' }).at('10:00');
    scenario.silence('s2', ['host=a'], { edits: 's1', from: '20:00', until: '1:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's2')]).toEqual(['pending', 'unknown']);

    scenario.silence('s3', ['host=a'], { edits: 's1', from: '9:00', until: '1:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's3')]).toEqual(['expired', 'active']);
  });

  it('of an expired silence makes a new one', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00' }).at('2:00');
    scenario.silence('s2', ['host=a'], { edits: 's1', until: '1:00:00' });
    expect([statusOf(scenario, 's1'), statusOf(scenario, 's2')]).toEqual(['expired', 'active']);
  });

  it('of an unknown silence is ignored, with a transition that says so', () => {
    const scenario = new Scenario();
    const before = scenario.state;
    scenario.silence('s2', ['host=a'], { edits: 's1', until: '1:00:00' }).unsilence('s9');
    expect(scenario.state).toBe(before);
    expect(scenario.timeline('ignored')).toEqual([
      '0:00 ignored silence: there is no silence s1',
      '0:00 ignored expireSilence: there is no s9',
    ]);
  });
});

describe('an expired silence', () => {
  it('is kept for 120 hours, then it is removed', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).wait('120h');
    expect(statusOf(scenario, 's1')).toBe('expired');
    scenario.wait('1h');
    expect(statusOf(scenario, 's1')).toBe('unknown');
    expect(scenario.state.foldTimers).toEqual({});
  });

  it('so is one that should have lasted a year and was expired', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '8760:00:00' }).at('1:00:00').unsilence('s1');
    scenario.wait('120h');
    expect(statusOf(scenario, 's1')).toBe('unknown');
    expect(scenario.state.foldTimers).toEqual({});
  });

  it('and one that was edited to end earlier', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '8760:00:00' });
    scenario.silence('s2', ['host=a'], { edits: 's1', until: '1:00:00' }).wait('121h');
    expect(statusOf(scenario, 's1')).toBe('unknown');
    expect(scenario.state.foldTimers).toEqual({});
  });

  it('expired twice does not change', () => {
    const scenario = new Scenario();
    scenario.silence('s1', ['host=a'], { until: '1:00:00' }).at('1:00').unsilence('s1').at('2:00');
    const before = scenario.state;
    expect(scenario.unsilence('s1').state).toBe(before);
  });
});
