/** Under a policy with `ack_hold`, an acknowledgement covers the alike alerts of its group for a bounded time. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelsFrom, labelValue } from '../../../src/commands/labels.ts';
import { ACK_HOLDS_MAX } from '../../../src/projections/fold/alerting/on-call/ack-holds.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { receiver, route } from '../../support/scenario-config.ts';
import { pageBytes } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';
import {
  ack,
  end,
  escalateCommand,
  fingerprintOf,
  holding,
  MINUTE,
  person,
  take,
} from './scenario.ts';

const host = (name: string, more = {}) => ({ alertname: 'Down', host: name, ...more });
const H1 = host('h1');
const H2 = host('h2');
const H3 = host('h3');

/** What people got after the first page. A resolved host has a minus sign. */
function messages(scenario: Scenario): readonly string[] {
  return scenario.notifications
    .filter(({ integration }) => !integration.startsWith('team/'))
    .slice(1)
    .map(({ alerts, at, integration, reason }) => {
      const hosts = alerts.map(
        ({ labels, resolved }) => (resolved ? '-' : '') + labelValue(labels, 'host'),
      );
      const to = integration.replace('/webhook[0]', '').replace('/webhook[1]', ' call');
      return `${scenario.clock(at)} ${to} | ${reason.replace(' by acknowledgement', '')} | ${hosts.join(' ')}`;
    });
}

const ackOf = (scenario: Scenario, labels: object) =>
  get(scenario.state.acks, fingerprintOf(labels));
const unack = (scenario: Scenario, labels: object) =>
  scenario.append({ kind: 'unack', alerts: [fingerprintOf(labels)] });

/** Host 1 pages ana, who acknowledges it at 1:00. Her hold lasts until 31:00. */
const acknowledged = (config = holding()) => ack(new Scenario({ config }).push(H1).at('1:00'), H1);
/** Host 2 is held as well, and was announced at 3:00. */
const withHeld = (config?: Config) => acknowledged(config).at('2:00').push(H2).at('4:00');

describe('the environment of a hold', () => {
  const STAGING = { env: 'staging' };
  const PRODUCTION = { env: 'production' };
  const heldAfter = (first: object, second: object, reducers = 11) => {
    const scenario = new Scenario({ config: holding(), reducers })
      .push(host('h1', first))
      .at('1:00');
    return ack(scenario, host('h1', first)).push(host('h2', second)).at('4:00');
  };
  const PAGED = '3:00 ana | escalation step | h1 h2';
  const HELD = '3:00 ana | covered | h1 h2';

  it.for(['env', 'environment', 'stage', 'cluster', 'namespace', 'region'])(
    'is named by the label %s, and a missing label is a value',
    (name) => {
      const a = { [name]: 'a' };
      const b = { [name]: 'b' };
      expect(messages(heldAfter(a, a))).toEqual([HELD]);
      for (const scenario of [heldAfter(a, b), heldAfter(a, {}), heldAfter({}, b)])
        expect(messages(scenario)).toEqual([PAGED]);
    },
  );

  it('is ignored in reducer version 10', () => {
    expect(messages(heldAfter(STAGING, PRODUCTION, 10))).toEqual([HELD]);
  });

  it('releases the alerts of other environments at the switch to version 11, and keeps its own', () => {
    const scenario = heldAfter(STAGING, PRODUCTION, 10).push(host('h3', STAGING)).at('7:00');
    scenario
      .append({ kind: 'reducers', version: 11 })
      .push(host('h4', STAGING))
      .push(H1)
      .at('7:01');
    const alerts = [host('h2', PRODUCTION), host('h3', STAGING), host('h4', STAGING), H1];
    expect(alerts.map((each) => ackOf(scenario, each)?.isHeld)).toEqual([
      undefined,
      true,
      true,
      undefined,
    ]);
    expect(messages(scenario).at(-1)).toContain('7:00 ana | escalation step');
  });

  it('becomes one hold for each environment that the author had acknowledged at the switch', () => {
    const first = [host('h1', STAGING), host('h2', PRODUCTION)] as const;
    const scenario = new Scenario({ config: holding(), reducers: 10 })
      .push(first[0])
      .push(first[1])
      .at('1:00');
    const terms = { author: 'ana', comment: '', durationMs: null, before: 2 ** 40 };
    scenario.append({ kind: 'ack', alerts: first.map(fingerprintOf), ...terms });
    scenario.append({ kind: 'reducers', version: 11 }).restarts();
    const later = [host('h3', STAGING), host('h4', PRODUCTION), host('h5', { env: 'test' })];
    for (const each of later) scenario.push(each);
    expect(later.map((each) => ackOf(scenario, each)?.isHeld)).toEqual([true, true, undefined]);
  });

  it('announces no held alert again after the switch has divided its hold', () => {
    const first = [host('h1', STAGING), host('h2', PRODUCTION)] as const;
    const scenario = new Scenario({ config: holding(), reducers: 10 });
    for (const each of first) scenario.push(each);
    const terms = { author: 'ana', comment: '', durationMs: null, before: 2 ** 40 };
    scenario.at('1:00').append({ kind: 'ack', alerts: first.map(fingerprintOf), ...terms });
    scenario.push(host('h3', PRODUCTION)).at('4:00').append({ kind: 'reducers', version: 11 });
    expect(messages(scenario.at('10:00'))).toEqual(['3:00 ana | covered | h1 h2 h3']);
  });
});

describe('the same problem on another machine', () => {
  const down = (more: object) => ({ alertname: 'Down', ...more });
  const isHeldAfter = (first: object, second: object, reducers?: number) => {
    const scenario = new Scenario({ config: holding(), ...(reducers && { reducers }) });
    ack(scenario.push(down(first)).at('1:00'), down(first)).push(down(second));
    const reason = scenario
      .at('4:00')
      .notifications.findLast(({ integration }) => integration.startsWith('ana/'))?.reason;
    const isHeld = ackOf(scenario, down(second))?.isHeld === true;
    expect(reason).toBe(isHeld ? 'covered by acknowledgement' : 'escalation step');
    return isHeld;
  };

  // `alerts/same-problem.test.ts` has all forms of names.
  it('is held on an alike machine', () => {
    expect(isHeldAfter({ instance: 'web-1:9100' }, { instance: 'web-12:9100' })).toBe(true);
  });

  it.for([
    ['instance', 'ci-runner-3:9100', 'db-primary:9100'],
    ['instance', '10.0.1.5:9100', '10.0.1.6:9100'],
    ['host', 'wiki.example.com', 'checkout.example.com'],
  ])('is not assumed if %s is %s or %s, as it is in reducer version 12', ([name, a, b]) => {
    const [first, second] = [a, b].map((value) => ({ job: 'node', [name]: value }));
    expect([isHeldAfter(first, second), isHeldAfter(first, second, 12)]).toEqual([false, true]);
  });

  it('is all that a running hold keeps at the switch to version 13', () => {
    const [first, unlike, alike] = ['ci-3', 'db-primary', 'ci-4'].map((name) => host(name));
    const scenario = new Scenario({ config: holding(), reducers: 12 }).push(first).at('1:00');
    ack(scenario, first).push(unlike).push(alike).at('7:00');
    scenario.append({ kind: 'reducers', version: 13 }).restarts().at('7:01');
    expect([unlike, alike].map((each) => ackOf(scenario, each)?.isHeld)).toEqual([undefined, true]);
    expect(messages(scenario).at(-1)).toContain('7:00 ana | escalation step');
  });

  it('is assumed for any other label in reducer version 11', () => {
    expect(isHeldAfter({ job: 'wiki' }, { job: 'checkout' }, 11)).toBe(true);
  });

  it('needs the same summary at an intake, also after an update', () => {
    const item = (name: string) => host(name, { intake: 'tool', intake_id: 'group' });
    const scenario = new Scenario({ config: holding() });
    const says = (name: string, summary: string) => {
      const labels = labelsFrom(Object.entries(item(name)));
      const times = { startsAt: scenario.now, endsAt: 0, generatorUrl: '' };
      const alerts = [{ labels, annotations: ['summary', summary], ...times }];
      return scenario.append({ kind: 'alerts', source: 'shard', alerts });
    };
    ack(says('h1', 'Disk of h1 is 91% full').at('1:00'), item('h1'));
    says('h2', 'Disk of h2 is 95.5% full');
    says('h3', 'Database is corrupt').at('4:00');
    expect(['h2', 'h3'].map((name) => ackOf(scenario, item(name))?.isHeld)).toEqual([
      true,
      undefined,
    ]);
    expect(ackOf(says('h2', 'Disk of h2 has failed').at('7:00'), item('h2'))).toBeUndefined();
  });

  it('is all that a running hold keeps at the switch to version 12', () => {
    const wiki = { job: 'wiki', env: 'prod' };
    const checkout = { job: 'checkout', env: 'prod' };
    const scenario = new Scenario({ config: holding(), reducers: 11 })
      .push(host('h1', wiki))
      .at('1:00');
    ack(scenario, host('h1', wiki)).push(host('h2', checkout)).push(host('h3', wiki)).at('7:00');
    scenario.append({ kind: 'reducers', version: 12 }).restarts().push(host('h4', wiki)).at('7:01');
    const alerts = [host('h2', checkout), host('h3', wiki), host('h4', wiki)];
    expect(alerts.map((each) => ackOf(scenario, each)?.isHeld)).toEqual([undefined, true, true]);
    expect(messages(scenario).at(-1)).toContain('7:00 ana | escalation step');
  });
});

describe('the leader decides which alerts are held', () => {
  const areHeld = (scenario: Scenario, ...alerts: object[]) =>
    alerts.map((each) => ackOf(scenario, each)?.isHeld === true);
  const behindExporter = (name: string) => host(name, { instance: 'snmp-exporter:9116' });
  /** Returns a decision for the next tick of the only group, which holds `alert` like `like` and notifies nobody. */
  const holdingDecision = (scenario: Scenario, like: object, alert: object) => {
    const [[group, { nextFlush: tick }]] = [...entries(scenario.state.groups)];
    const held = [{ like: fingerprintOf(like), alerts: [fingerprintOf(alert)] }];
    const lists = { firing: [like, alert].map(fingerprintOf), resolved: [], muted: [], held };
    return { kind: 'flush', group, tick, ...lists, verdicts: [] } as const;
  };

  it.for([
    [behindExporter('db-10-0-1-5'), behindExporter('web-10-0-2-7')],
    [behindExporter('10.0.1.5'), behindExporter('10.0.2.7')],
    [host('база', { node: 'vm-1' }), host('шлюз', { node: 'vm-2' })],
  ])('and pages for the unlike host that reducer version 13 holds: %o', ([first, second]) => {
    const [now, before] = [undefined, 13].map((reducers) => {
      const scenario = new Scenario({ config: holding(), ...(reducers && { reducers }) });
      return messages(ack(scenario.push(first).at('1:00'), first).push(second).at('4:00'));
    });
    expect(now).toEqual([expect.stringContaining('3:00 ana | escalation step')]);
    expect(before).toEqual([expect.stringContaining('3:00 ana | covered')]);
  });

  it('so an alert is open until the next decision about its group', () => {
    const scenario = acknowledged().push(H2).at('2:00').push(H2).restarts().at('2:59');
    expect(areHeld(scenario, H2)).toEqual([false]);
    expect(areHeld(scenario.at('3:01'), H2)).toEqual([true]);
  });

  it('and the fold applies the list, also to an alert that this build would not hold', () => {
    const unlike = host('db-primary');
    const scenario = acknowledged().push(unlike).dies().at('3:00');
    scenario.append(holdingDecision(scenario, H1, unlike));
    expect(areHeld(scenario, unlike)).toEqual([true]);
  });

  it('and an alert pages at once if its hold has ended since the decision', () => {
    const scenario = acknowledged().push(H2).dies().at('3:00');
    const decision = holdingDecision(scenario, H1, H2);
    unack(scenario, H1).append(decision).leads('node-1').at('3:10');
    expect(messages(scenario)).toEqual([expect.stringMatching(/^3:0.* step \| h1 h2$/)]);
  });

  it('and a running hold gives up an unlike host at the first tick of version 14', () => {
    const [first, unlike] = ['vm-1', 'vm-2'].map((node, i) => host(['база', 'шлюз'][i], { node }));
    const alike = host('база', { node: 'vm-3' });
    const scenario = new Scenario({ config: holding(), reducers: 13 }).push(first).at('1:00');
    ack(scenario, first).push(unlike).push(alike).at('7:00');
    scenario.append({ kind: 'reducers', version: 14 }).restarts().at('9:01');
    expect(areHeld(scenario, unlike, alike)).toEqual([false, true]);
    expect(messages(scenario).at(-1)).toContain('9:00 ana | escalation step');
  });

  it('and ends the escalation at once if a new hold covers its last open alert', () => {
    const scenario = ack(new Scenario({ config: holding() }).push(H1).push(H2).at('4:00'), H1);
    expect(scenario.at('4:01').timeline('escalationEnded')).toEqual([
      expect.stringMatching(/^4:00.*acknowledged/),
    ]);
  });

  it('and does not hold an alert that somebody has just unacknowledged', () => {
    const scenario = ack(new Scenario({ config: holding() }).push(H1).at('1:00'), H1);
    ack(scenario.at('35:00').push(H2).at('37:00'), H2);
    expect(messages(unack(scenario, H1).at('38:00')).at(-1)).toContain('37:00 ana | escalation');
  });

  it('and the new hold of another problem does not hold an unacknowledged alert again', () => {
    const other = host('db-1');
    const scenario = unack(acknowledged().push(other).at('4:00').push(H2).at('7:00'), H2);
    expect(areHeld(ack(scenario, other).at('10:00'), H2)).toEqual([false]);
  });

  it('and an alert stays held like a second acknowledged alert when the first one recovers', () => {
    const scenario = end(ack(withHeld().push(H3).at('7:00'), H3), H1).at('10:00');
    expect(ackOf(scenario, H2)?.heldLike).toBe(fingerprintOf(H3));
    expect(messages(scenario).join()).not.toContain('escalation step');
  });

  describe('for an alert with two policies', () => {
    const twoPolicies = (groupBy: readonly string[]) => {
      const { escalations = [], route: root } = holding();
      const routes = [
        { ...root, continue: true },
        { ...root, escalation: 'other', groupBy, groupIntervalMs: 5 * MINUTE },
      ];
      const other = { ...escalations[0], name: 'other', steps: [{ notify: ['cy'], waitMs: null }] };
      const config = holding({ route: { ...root, routes }, escalations: [...escalations, other] });
      return acknowledged(config).at('2:00').push(H2).at('6:00');
    };
    const later = (scenario: Scenario) => messages(scenario).filter((line) => /h2/.test(line));

    it('the first decision holds it, and each group announces it', () => {
      expect(later(twoPolicies([]))).toEqual([
        '3:00 ana | covered | h1 h2',
        '5:00 cy | covered | h1 h2',
      ]);
    });

    it('both groups page if one of them has no hold', () => {
      expect(later(twoPolicies(['host']))).toEqual([
        '2:00 cy | escalation step | h2',
        '3:00 ana | escalation step | h1 h2',
      ]);
    });
  });
});

describe('a hold', () => {
  it('announces each further host once, and pages for them when it ends', () => {
    const scenario = ack(
      new Scenario({ config: holding() }).push(H1).at('0:30').push(H2).at('1:00'),
      H1,
    );
    scenario.at('7:00').push(H3).restarts().at('32:00');
    expect(messages(scenario)).toEqual([
      '3:00 ana | covered | h1 h2',
      '9:00 ana | covered | h1 h2 h3',
      '31:00 ana | escalation step | h1 h2 h3',
    ]);
    expect(scenario.notified().filter((line) => line.includes(' team '))).toHaveLength(3);
  });

  it('says which alerts are new, and until when they are held', () => {
    const scenario = withHeld().answers('ana', 'hangs').push(H3).at('6:00');
    const [, row] =
      [...entries(scenario.state.notifications)].find(([, each]) => each.status === 'trying') ?? [];
    expect(row?.onCall).toMatchObject({
      held: [fingerprintOf(H3)],
      heldUntil: scenario.now + 25 * MINUTE,
    });
  });

  it('takes an alert that only an update has announced, but no alert that a step has announced', () => {
    const scenario = new Scenario({ config: holding() }).dies().push(H1).push(H2).leads('node-1');
    ack(scenario.at('1:00').push(H3).at('4:00'), H1);
    expect([H2, H3].map((each) => ackOf(scenario, each)?.isHeld)).toEqual([undefined, true]);
  });

  it.for([
    ['first', H1, H2],
    ['last', H2, H1],
  ] as const)(
    'leaves an unanswered alert in its escalation after a dip, if the acknowledged alert returns %s',
    ([, first, second]) => {
      const scenario = ack(
        new Scenario({ config: holding() }).dies().push(H1).push(H2).leads('node-1').at('1:00'),
        H1,
      );
      end(end(scenario.at('6:30'), H1), H2)
        .at('6:35')
        .push(first)
        .push(second)
        .at('12:00');
      expect([H1, H2].map((each) => ackOf(scenario, each)?.isHeld)).toEqual([true, undefined]);
      expect(messages(scenario).filter((line) => line.includes(' ben '))).toHaveLength(1);
    },
  );

  it.for([{ severity: 'critical' }, { alertname: 'Slow' }])(
    'does not take an alert with %o',
    (more) => {
      const scenario = acknowledged().push(host('h2', more)).at('4:00');
      expect(messages(scenario)).toEqual(['3:00 ana | escalation step | h1 h2']);
    },
  );

  it.for(['before', 'after'])(
    'leaves a silenced host that fails %s the acknowledgement to page when its silence ends',
    (when) => {
      const scenario = new Scenario({ config: holding() }).silence('s', ['host="h2"'], {
        until: '10:00',
      });
      scenario.push(H1);
      if (when === 'before') scenario.push(H2);
      ack(scenario.at('1:00'), H1).push(H2).at('13:30');
      expect(messages(scenario)).toEqual([
        expect.stringContaining('ana | escalation step | h1 h2'),
      ]);
    },
  );

  it('pages nobody for a held alert while another alert escalates', () => {
    const scenario = acknowledged()
      .push(host('h2', { severity: 'critical' }))
      .at('8:30')
      .push(H3)
      .at('12:30');
    expect(messages(scenario).slice(2)).toEqual(['9:00 ana | covered | h1 h2 h3']);
  });

  it('announces an alert that flaps between flushes only once', () => {
    const scenario = acknowledged();
    for (let flap = 0; flap < 5; flap++) end(scenario, H1).wait('1m').push(H1).wait('2m');
    expect(messages(scenario)).toEqual(['3:00 ana | covered | h1']);
  });

  it('tells step 1 if no step names the author, and otherwise the author', () => {
    const told = (author: string) =>
      messages(
        ack(new Scenario({ config: holding() }).push(H1), H1, author)
          .at('1:00')
          .push(H2)
          .at('9:00'),
      );
    expect(told('a manager')).toEqual([
      '0:10 ana | acknowledged | h1',
      '3:00 ana | covered | h1 h2',
    ]);
    expect(told('ben')).toEqual(['0:10 ana | acknowledged | h1', '3:00 ben | covered | h1 h2']);
  });

  it('keeps trying to announce to a failing integration', () => {
    const scenario = acknowledged()
      .answers('ana', ...Array<number>(999).fill(503))
      .push(H2)
      .at('8:59');
    expect(messages(scenario.answers('ana').at('20:00'))).toEqual(['9:00 ana | covered | h1 h2']);
  });

  it('announces to an integration that was busy at the flush', () => {
    const scenario = acknowledged().answers('ana', 'hangs').push(H2).at('4:00').push(H3).at('6:10');
    expect(messages(scenario.answersNow('ana', 'ok').at('20:00'))).toEqual([
      '6:10 ana | covered | h1 h2',
      '6:10 ana | covered | h1 h2 h3',
    ]);
  });

  it('takes nothing that a policy without ack_hold escalates too', () => {
    const { escalations = [], route: root } = holding();
    const routes = ['ops', 'other'].map((escalation) => ({ ...root, continue: true, escalation }));
    const other = { name: 'other', steps: [{ notify: ['cy'], waitMs: null }] };
    const scenario = withHeld(
      holding({ route: { ...root, routes }, escalations: [...escalations, other] }),
    );
    expect(messages(scenario)).toContain('3:00 cy | escalation step | h1 h2');
  });

  it('survives a reload that moves its route and renames its author', () => {
    const { route: root, escalations = [] } = holding();
    const named = (name: string, ...earlier: Config['route'][]) =>
      holding({
        route: { ...root, routes: [...earlier, root] },
        receivers: [receiver('team'), { ...person('ana'), name }],
        schedules: [],
        escalations: escalations.map((each) => ({
          ...each,
          steps: [{ notify: [name], waitMs: null }],
        })),
      });
    const scenario = withHeld(named('ana'))
      .config(named('anna', route({ when: ['a="b"'] })))
      .at('5:00')
      .push(H3)
      .at('20:00');
    expect(messages(scenario).slice(1)).toEqual(['7:00 anna | covered | h1 h2 h3']);
    expect(ackOf(scenario, H3)?.author).toBe('anna');
  });

  it('is the same on a member that has read its group from a snapshot', () => {
    const [running, restarted] = [false, true].map((isRestarted) => {
      const scenario = new Scenario({ config: holding() }).push(H1).at('1:00');
      for (const name of ['e', 'b', 'd', 'a', 'c']) scenario.push(host(name));
      if (isRestarted) scenario.restarts();
      const pages = pageBytes(ack(scenario, H1).at('4:00').state);
      return { pages, story: unack(scenario, H1).timeline('acknowledged', 'unacknowledged') };
    });
    expect(restarted).toEqual(running);
  });

  it('is one of a limited number in its group', () => {
    const scenario = new Scenario({ config: holding() }).dies();
    const all = Array.from({ length: ACK_HOLDS_MAX + 1 }, (_, i) => ({
      ...H1,
      alertname: `A${i}`,
    }));
    for (const labels of all) scenario.push(labels);
    scenario.append({
      kind: 'ack',
      alerts: all.map(fingerprintOf),
      author: 'ana',
      comment: '',
      durationMs: null,
      before: 2 ** 40,
    });
    const later = all.slice(-2).map((each) => ({ ...each, host: 'h2' }));
    for (const labels of later) scenario.push(labels);
    scenario.leads('node-1').at('4:00');
    expect(later.map((each) => ackOf(scenario, each)?.isHeld)).toEqual([true, undefined]);
  });
});

describe('a hold ends', () => {
  it('at the first flush at which none of its alerts fires', () => {
    const scenario = end(acknowledged(), H1).at('21:00').push(H1);
    expect(messages(scenario).at(-1)).toBe('21:00 ana | escalation step | h1');
  });

  it('with the alert that was acknowledged, and the held alerts take step 1', () => {
    const scenario = end(withHeld(), H1).at('7:00');
    expect(messages(scenario).at(-1)).toMatch(/^6:00\S* ana \| escalation step \| h2/);
  });

  it('only with its held alerts in reducer version 12', () => {
    const scenario = ack(new Scenario({ config: holding(), reducers: 12 }).push(H1).at('1:00'), H1);
    expect(ackOf(end(scenario.push(H2), H1).at('20:00'), H2)?.isHeld).toBe(true);
  });

  it('without a promise of quiet for the pod that replaces the acknowledged pod', () => {
    const replaced = end(acknowledged(), H1).at('2:00').push(H2);
    const answeredLate = end(new Scenario({ config: holding() }).push(H1).at('1:00'), H1).push(H2);
    for (const scenario of [replaced, ack(answeredLate.at('2:00'), H1)]) {
      const lines = messages(scenario.at('4:00'));
      expect(lines.at(-1)).toMatch(/^3:00\S* ana \| escalation step \| h2/);
      expect(lines.join()).not.toContain('covered');
    }
  });

  it('not with an alert that dips between two flushes, but with its later recovery', () => {
    const scenario = end(withHeld(), H1).at('5:00').push(H1).restarts().at('13:00');
    expect([H1, H2].map((each) => ackOf(scenario, each)?.isHeld)).toEqual([true, true]);
    expect(ackOf(end(scenario, H1).at('16:00'), H2)).toBeUndefined();
  });

  it('only with the last of the alerts that people have acknowledged', () => {
    const scenario = end(ack(withHeld(), H2, 'ben').push(H3), H1).at('7:00');
    end(scenario, H2).at('8:00').push(H2).at('10:00');
    expect(ackOf(scenario, H3)?.isHeld).toBe(true);
    // The first host had recovered at a flush, so nobody has acknowledged its new failure.
    end(scenario.push(H1), H2).at('13:00');
    expect([H1, H3].map((each) => ackOf(scenario, each))).toEqual([undefined, undefined]);
  });

  it('although a silenced host still fires', () => {
    const scenario = acknowledged().silence('s', ['host="h2"'], { until: '9:00:00' }).push(H2);
    expect(messages(end(scenario, H1).at('20:00').push(H1).at('22:00')).at(-1)).toBe(
      '21:00 ana | escalation step | h1',
    );
  });

  it('although a host of an earlier incident still fires', () => {
    const scenario = ack(acknowledged().at('35:00').push(H2).at('37:00'), H2);
    expect(messages(end(scenario, H2).at('50:00').push(H2).at('52:00')).at(-1)).toBe(
      '51:00 ana | escalation step | h1 h2',
    );
  });

  it('when the acknowledgement that began it expires', () => {
    const scenario = ack(withHeld(), H1, 'ana', 6 * MINUTE).at('11:00');
    expect(messages(scenario).at(-1)).toBe('10:00 ana | escalation step | h1 h2');
  });

  it('when the acknowledgement that began it is withdrawn', () => {
    const scenario = unack(withHeld(), H1);
    expect([scenario.state.acks.size, messages(scenario).at(-1)]).toEqual([
      0,
      '4:00 ana | escalation step | h1 h2',
    ]);
  });

  it('when its last alert is unacknowledged, and not before', () => {
    const scenario = unack(withHeld().push(H3), H3);
    expect(ackOf(scenario, H2)?.isHeld).toBe(true);
    expect(ackOf(unack(end(scenario, H1), H2).at('7:00').push(H1), H1)).toBeUndefined();
  });

  it.for([H1, H2])('on Escalate of $host, which pages only the next step', (labels) => {
    const scenario = withHeld().append(escalateCommand(labels)).at('20:00');
    expect([ackOf(scenario, H2), ...messages(scenario).slice(1)]).toEqual([
      undefined,
      '4:00 ben | escalation step | h1 h2',
    ]);
  });

  it.for([
    ['regroups', { route: { ...holding().route, groupBy: ['alertname'] } }],
    [
      'removes ack_hold',
      { escalations: [{ name: 'ops', steps: [{ notify: ['ana'], waitMs: null }] }] },
    ],
  ] as const)('on a reload that %s', ([, more]) => {
    expect(messages(withHeld().config(holding(more))).at(-1)).toBe(
      '4:00 ana | escalation step | h1 h2',
    );
  });

  it('when its author leaves the configuration', () => {
    const receivers = [...holding().receivers, person('dev')];
    const scenario = ack(new Scenario({ config: holding({ receivers }) }).push(H1), H1, 'dev');
    scenario.at('2:00').push(H2).at('4:00').config(holding());
    expect(messages(scenario).at(-1)).toBe('4:00 ana | escalation step | h1 h2');
  });

  it('without a page for an alert that somebody has acknowledged by hand', () => {
    const scenario = ack(withHeld(), H2, 'ben').at('50:00');
    expect(ackOf(scenario, H2)).toMatchObject({ author: 'ben' });
    expect(ackOf(scenario, H2)).not.toHaveProperty('isHeld');
    expect(messages(scenario)).toEqual([
      '3:00 ana | covered | h1 h2',
      expect.stringContaining('ana | acknowledged | h2'),
    ]);
  });
});

it.for([
  [13, [2, 2]],
  [14, [1, 2]],
] as const)(
  'in reducer version %i, two acknowledgements of a running escalation record the steps %o',
  ([reducers, steps]) => {
    const scenario = new Scenario({ config: holding(), reducers }).dies();
    ack(scenario.push(H1).push(H2).push(H3).leads('node-1').at('1:00'), H1);
    ack(scenario.at('12:00'), H2);
    const recorded = () => [H1, H2].map((each) => ackOf(scenario, each)?.lastSteps?.[0]?.step);
    expect(recorded()).toEqual(steps);
    ack(scenario, H3);
    expect(recorded()).toEqual([2, 2]);
  },
);

describe('a take-over', () => {
  it('moves the alert and its hold, and tells the former author once', () => {
    const scenario = take(withHeld(), H1, 'ben').at('5:00').push(H3).at('20:00');
    expect([H1, H2, H3].map((each) => ackOf(scenario, each)?.author)).toEqual([
      'ben',
      'ben',
      'ben',
    ]);
    expect(messages(scenario).slice(1)).toEqual([
      '4:00 ana | taken over | h1',
      '6:00 ben | covered | h1 h2 h3',
    ]);
  });

  it('tells the integrations with send_acknowledged who has the alert now', () => {
    const receivers = holding().receivers.map((each) => ({
      ...each,
      integrations: each.integrations.map((one) => ({ ...one, sendAcknowledged: true })),
    }));
    const scenario = take(withHeld(holding({ receivers })), H1, 'ben');
    const told = scenario.notifications
      .filter(({ at }) => at === scenario.now)
      .map((each) => `${each.integration} ${each.reason}`);
    expect(told.sort()).toEqual(['ana/webhook[0] taken over', 'team/webhook[0] acknowledged']);
  });

  it('of an alert that nobody has is a plain acknowledgement', () => {
    const scenario = take(new Scenario({ config: holding() }).push(H1), H1, 'ben').at('50:00');
    expect([ackOf(scenario, H1)?.author, ...messages(scenario)]).toEqual([
      'ben',
      '0:10 ana | acknowledged | h1',
    ]);
  });

  it('does not happen before reducer version 10', () => {
    const scenario = ack(new Scenario({ reducers: 9 }).push(H1), H1);
    expect(ackOf(take(scenario, H1, 'ben'), H1)?.author).toBe('ana');
  });
});
