/** Senders in the fold: a dead shard raises an alert, its alerts are held, and every row ends. */

import { describe, expect, it } from 'vitest';
import { senderOf, withMark, withSender } from '../../../src/commands/input/senders.ts';
import type { SenderSignal, SenderTerms } from '../../../src/commands/input/senders.ts';
import { alertTexts } from '../../../src/io/base/template/alert-texts.ts';
import { detailText } from '../../../src/io/replay/timeline/timeline-event.ts';
import { forwardHoldText, senderRows } from '../../../src/io/service/queries/shards/senders.ts';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const TERMS = { cluster: 'c1', periodMs: 15_000, refreshMs: 120_000, settleMs: 300_000 };

/** A notifying cluster, and the shards that announce themselves to it while time passes. */
class Shards extends Scenario {
  readonly living = new Map<string, SenderTerms>();

  constructor(...names: readonly string[]) {
    super({ config: config({ route: route({ interval: '12h' }) }) });
    this.start(names, names);
  }

  start(names: readonly string[], shards: readonly string[], cluster = 'c1'): this {
    for (const name of names) this.living.set(name, { ...TERMS, shards, cluster });
    return this.#announce();
  }

  stop(...names: readonly string[]): this {
    for (const name of names) this.living.delete(name);
    return this;
  }

  signal(sender: string, signal: SenderSignal['signal']): this {
    return this.append({ kind: 'sender', sender, signal, terms: null });
  }

  forward(sender: string, alertname: string, forMs = 240_000, url = 'http://shard/'): this {
    const times = { startsAt: this.now, endsAt: this.now + forMs };
    const about = { labels: ['alertname', alertname], annotations: [] };
    const alerts = [{ ...about, ...times, generatorUrl: withSender(url, sender) }];
    return this.append({ kind: 'alerts', source: 'Tocsin', alerts });
  }

  run(minutes: number): this {
    for (let i = 0; i < 4 * minutes; i++) this.wait('15s').#announce();
    return this;
  }

  #announce(): this {
    for (const [sender, terms] of this.living) {
      this.append({ kind: 'sender', sender, signal: 'alive', terms });
    }
    return this;
  }

  get alerts(): readonly string[] {
    return this.timeline('firing', 'resolved');
  }

  get states(): string {
    return senderRows(this.state)
      .map(({ name, state }) => `${name} ${state}`)
      .join(', ');
  }
}

describe('a dead shard', () => {
  it('raises an alert, and its alerts end only when it has had time to refresh them', () => {
    const scenario = new Shards('a', 'b')
      .forward('b', 'Gone')
      .forward('b', 'Still')
      .stop('b')
      .run(10);
    const reasons = [...entries(scenario.state.alerts)].map(([, row]) =>
      forwardHoldText(scenario.state, row),
    );
    expect(reasons.filter((text) => text?.includes('b is down'))).toHaveLength(2);
    scenario.start(['b'], ['a', 'b']).run(1).forward('b', 'Still').run(5);
    expect(scenario.alerts).toEqual([
      '0:00 firing Gone',
      '0:00 firing Still',
      '0:51 firing TocsinShardDown(critical,b)',
      '10:00 resolved TocsinShardDown(critical,b): recovered',
      '12:00 resolved Gone: expired',
      '15:00 resolved Still: expired',
    ]);
  });

  it('holds an alert that would expire before the shard counts as down', () => {
    const scenario = new Shards('a').forward('a', 'Short', 30_000).stop('a').run(3);
    expect(scenario.timeline('resolved')).toEqual([]);
  });

  it('gets time for `for` if it is back at once with empty disks', () => {
    const scenario = new Shards('a').forward('a', 'Slow').start(['a'], ['a'], 'c2').run(8);
    expect(scenario.timeline('resolved')).toEqual(['7:00 resolved Slow: expired']);
  });

  it('is raised if it never comes up, with its name as text', () => {
    const name = '{{ .x }}:ü #';
    const scenario = new Shards().start(['a'], ['a', name]).run(3);
    expect(scenario.firing()).toEqual([]);
    const [alert] = scenario.run(1).firing();
    expect(alert?.labels).toMatchObject({ shard: name });
    expect(JSON.stringify(alert && alertTexts(alert.texts))).toContain(`${name} has never`);
    expect(senderOf(withSender('http://shard/#/alerts', name))).toBe(name);
  });

  it('is not a gap of the notifying cluster', () => {
    const scenario = new Shards('a').forward('a', 'Loud').dies().wait('1h').leads('node-2').run(2);
    expect(scenario.alerts).toEqual(['0:00 firing Loud']);
  });
});

describe('the end of a sender', () => {
  it('is no page when shards are retired, and their alerts get time to move', () => {
    const scenario = new Shards('a', 'b', 'c', 'd').forward('c', 'Moved').forward('d', 'Gone');
    scenario.start(['a', 'b'], ['a', 'b']).stop('c', 'd').run(6).forward('a', 'Moved').run(3);
    expect(scenario.alerts.slice(2)).toEqual(['7:51 resolved Gone: expired']);
    expect(scenario.states).toBe('a up, b up');
  });

  it('resolves the page for a shard that was stopped before it was retired', () => {
    const scenario = new Shards('a', 'b', 'c').stop('c').run(1).start(['a'], ['a', 'b']);
    expect(scenario.states).toBe('a up, b up, c down');
    expect(scenario.start(['b'], ['a', 'b']).firing()).toEqual([]);
  });

  it.each(['dies', 'says goodbye'])('comes when the last shard that lists it %s', (how) => {
    const scenario = new Shards('a', 'b', 'c').start(['a'], ['a', 'b']).stop('c').run(1).stop('b');
    expect(scenario.states).toBe('a up, b up, c down');
    if (how !== 'dies') scenario.signal('b', 'goodbye');
    // As over HTTP, where unchanged terms are left out.
    scenario.stop('a');
    for (let i = 0; i < 4; i++) scenario.signal('a', 'alive').wait('15s');
    expect(scenario.states).toContain('c left');
  });

  it('follows a goodbye', () => {
    const scenario = new Shards('a', 'b').stop('b').signal('b', 'goodbye').run(12);
    expect([scenario.alerts, scenario.states]).toEqual([[], 'a up']);
  });

  it('is final and audited when an operator forgets it', () => {
    const scenario = new Shards('a', 'b')
      .forward('b', 'Loud')
      .stop('b')
      .run(5)
      .signal('b', 'forget');
    expect([scenario.run(5).firing(), scenario.states]).toEqual([[], 'a up']);
    const [event] = auditEvents(scenario.state, { before: Infinity, limit: 1 });
    expect(event).toMatchObject({ action: 'forgetSender', subject: 'b' });
  });

  it('comes after a week', () => {
    const scenario = new Shards('a').stop('a').wait('169h');
    expect([scenario.firing(), scenario.states]).toEqual([[], '']);
  });
});

describe('an alert that no shard raises after a resize', () => {
  const MOVABLE = withMark('http://shard/', 'wait', '0');
  const withAlert = (): Shards => new Shards('a', 'b').forward('b', 'Gone', 240_000, MOVABLE);

  it('expires although its shard lost its data and left while the notifying cluster was down', () => {
    const scenario = withAlert().start(['b'], ['a', 'b'], 'c2').run(1).dies().wait('10s');
    scenario.leads('node-2').stop('b').start(['a'], ['a']).run(2);
    expect(scenario.states).toBe('a up, b left');
    scenario.dies().wait('5m').leads('node-1').run(5);
    expect(scenario.firing()).toHaveLength(1);
    expect([scenario.run(1).firing(), scenario.states]).toEqual([[], 'a up']);
  });

  it('expires a week after its last refresh if the shards never agree', () => {
    const scenario = withAlert();
    const announce = (sender: string, shards: readonly string[]): Shards =>
      scenario.append({
        kind: 'sender',
        sender,
        signal: 'alive',
        terms: { ...TERMS, periodMs: 3_600_000, shards },
      });
    for (let hour = 0; hour < 169; hour++) {
      expect(scenario.firing()).toHaveLength(hour < 168 ? 1 : 0);
      announce('a', ['a', 'b']);
      announce('b', ['b', 'a']).wait('1h');
    }
  });

  it('is said to be moving, unless its shard is silent', () => {
    const held = (scenario: Shards): readonly string[] => scenario.run(5).timeline('held');
    expect(held(withAlert().start(['b'], ['b', 'a']))).toEqual(['4:00 held Gone for b, moving']);
    expect(held(withAlert().stop('b'))).toEqual(['4:00 held Gone for b']);
    expect(detailText({ what: 'held', labels: [], sender: 'b', isMoving: true })).toContain(
      'may be moving',
    );
  });
});
