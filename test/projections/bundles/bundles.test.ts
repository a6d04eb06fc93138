/** A storm reaches a person's phone as a few single pages, and then as one bundle a minute. */

import { describe, expect, it } from 'vitest';
import { labelsFrom, labelValue } from '../../../src/commands/labels.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import { ack, end, fingerprintOf, MINUTE } from '../on-call/scenario.ts';
import {
  channel,
  got,
  lastRow,
  pages,
  problem,
  SMS,
  storm,
  stormConfig,
  stormScenario,
} from './storm-scenario.ts';

const statuses = (scenario) =>
  [...entries(scenario.state.notifications)].flatMap(([, row]) => (row.bundle ? row.status : []));

describe('the allowance', () => {
  it('sends five pages at once, and the others together a minute later', () => {
    const scenario = storm(stormScenario(), 0, 20).at('10:00');
    expect(got(scenario)).toEqual([...pages(5, '0:00'), '1:00 bundle of 15']);
    expect(statuses(scenario)).toEqual(Array(15).fill('delivered'));
    expect(pageBytes(fold(scenario.log).state)).toEqual(pageBytes(scenario.state));
  });

  it('places two calls at once', () => {
    const integrations = [channel('twilio', { type: 'call' })];
    const scenario = storm(stormScenario(stormConfig({ integrations })), 0, 20).at('10:00');
    expect(got(scenario)).toEqual([...pages(2, '0:00'), '1:00 bundle of 18']);
  });

  it('regains one page every three minutes, and sends a bundle of one as a page', () => {
    const scenario = storm(stormScenario(), 0, 5).at('3:00');
    storm(scenario, 5, 8).at('4:10');
    storm(scenario, 8, 9, { alertname: 'New' }).at('5:30');
    expect(got(scenario)).toEqual([
      ...pages(5, '0:00'),
      '3:00 page',
      '4:00 bundle of 2',
      '5:00 page',
    ]);
  });

  it('lets a page leave at once if the last message is over a minute old', () => {
    const scenario = storm(storm(stormScenario(), 0, 5).at('1:30'), 5, 6);
    expect(got(scenario).at(-1)).toBe('1:30 page');
  });

  it('is full again after a quarter of an hour', () => {
    const scenario = storm(stormScenario(), 0, 5);
    for (let i = 0; i < 5; i++) ack(scenario, problem(i));
    expect(got(storm(scenario.at('15:00'), 5, 10)).slice(5)).toEqual(pages(5, '15:00'));
  });

  it('is not used up by the ticks of a page that a channel does not take', () => {
    const route = { ...stormConfig().route, groupIntervalMs: 5_000 };
    const scenario = stormScenario(stormConfig({}, { route })).answers(SMS, ...Array(40).fill(500));
    storm(scenario, 0, 1).at('1:00').answers(SMS).at('1:10');
    expect(got(storm(scenario, 1, 5)).slice(1)).toEqual(pages(4, '1:10'));
  });

  it('does not let the ticks of a group prolong the wait of its page', () => {
    const route = { ...stormConfig().route, groupIntervalMs: 25_000 };
    const scenario = storm(stormScenario(stormConfig({}, { route })), 0, 8).at('3:00');
    expect(got(scenario).slice(5)).toEqual(['1:00 bundle of 3']);
  });

  it('of resolutions is separate, and its bundle is quiet', () => {
    const integrations = [channel('ntfy', {}, { sendResolved: true })];
    const scenario = storm(stormScenario(stormConfig({ integrations })), 0, 20).at('2:00');
    for (let i = 0; i < 20; i++) end(scenario, problem(i));
    storm(scenario.at('5:30'), 20, 21).at('6:00');
    expect(got(scenario, 'ana/ntfy[0]').slice(6)).toEqual([
      ...pages(5, '5:00'),
      '5:30 page',
      '6:00 bundle of 15',
    ]);
    expect(lastRow(scenario)).toMatchObject({
      firing: [],
      onCall: { isQuiet: true, bundle: { counts: { resolved: 15 } } },
    });
  });
});

describe('never bundled are', () => {
  const template = '{{ .CommonLabels.alertname }}';
  it.each([
    ['a person with bundle: false', { sendsSingly: true }, SMS],
    ['a webhook', { integrations: [channel('webhook')] }, 'ana/webhook[0]'],
    ['an e-mail', { integrations: [channel('email')] }, 'ana/email[0]'],
    ['a receiver', { isPerson: undefined }, SMS],
    ['a fixed text', { integrations: [channel('twilio', { message: 'Wake up' })] }, SMS],
    [
      'a template in any key',
      { integrations: [channel('ntfy', { topic: template })] },
      'ana/ntfy[0]',
    ],
  ])('%s', (_, ana, integration) => {
    expect(got(storm(stormScenario(stormConfig(ana)), 0, 9), integration)).toEqual(
      pages(9, '0:00'),
    );
  });

  it('pages before the upgrade is finalized', () => {
    expect(got(storm(stormScenario(stormConfig(), 10), 0, 9))).toEqual(pages(9, '0:00'));
  });

  it('pages by hand', () => {
    const scenario = storm(stormScenario(), 0, 9).at('0:10');
    const labels = ['alertname', 'TocsinPage', 'id', 'p1', 'to', 'ana'];
    scenario.append({ kind: 'page', labels, to: 'ana', summary: 'help', author: 'ben' });
    expect(got(scenario).at(-1)).toBe('0:10 page');
  });
});

describe('a bundle', () => {
  const namesOf = (scenario) =>
    lastRow(scenario).onCall.bundle.sets.map(({ count, examples: [first] }) => {
      const { labels } = scenario.notifications
        .at(-1)
        .alerts.find((each) => each.fingerprint === first);
      return `${count} ${labelValue(labels, 'alertname')} ${labelValue(labels, 'env')}`.trim();
    });

  it('gives each reassigned page by hand a line of its own', () => {
    const scenario = storm(stormScenario(), 0, 6).at('0:10');
    for (const id of ['p1', 'p2']) {
      const labels = ['alertname', 'TocsinPage', 'id', id, 'to', 'ben'];
      scenario.append({ kind: 'page', labels, to: 'ben', summary: `help ${id}`, author: 'cem' });
      const alerts = [fingerprintOf({ alertname: 'TocsinPage', id, to: 'ben' })];
      scenario.append({ kind: 'reassign', alerts, to: 'ops', author: 'ben', before: 2 ** 40 });
    }
    expect(namesOf(scenario.at('1:00')).toSorted()).toEqual([
      '1 Down',
      '1 TocsinPage',
      '1 TocsinPage',
    ]);
  });

  it('names five sets, the gravest first and then the smallest, and answers only these', () => {
    const scenario = storm(stormScenario(), 0, 25);
    storm(scenario, 30, 31, { alertname: 'Slow', severity: 'warning' });
    storm(scenario, 31, 34, { env: 'prod' });
    storm(scenario, 34, 36, { alertname: 'Odd', severity: 'whatever' });
    storm(scenario, 36, 37, { alertname: 'DatabaseDown' });
    storm(scenario, 37, 67, { alertname: 'Fire', severity: 'disaster' }).at('1:00');
    expect(namesOf(scenario)).toEqual([
      '30 Fire',
      '1 DatabaseDown',
      '2 Odd',
      '3 Down prod',
      '20 Down',
    ]);
    const { firing, onCall, unnamed } = lastRow(scenario);
    expect([onCall.bundle.counts.open, firing.length, unnamed.length]).toEqual([57, 56, 1]);
  });

  it('has a line for each job, and its answer covers no job without a line', () => {
    const linesAt = (reducers?: number) => {
      const scenario = storm(stormScenario(stormConfig(), reducers), 0, 5);
      for (let i = 0; i < 8; i++) storm(scenario, 10 + i, 11 + i, { job: `service ${i}` });
      const { firing, onCall } = lastRow(scenario.at('1:00'));
      return { lines: onCall.bundle.sets.length, answered: firing.length };
    };
    expect(linesAt()).toEqual({ lines: 5, answered: 5 });
    expect(linesAt(12)).toEqual({ lines: 1, answered: 8 });
  });

  it('answers no problem whose line would only repeat another line', () => {
    const route = { ...stormConfig().route, groupBy: ['host', 'intake_id'] };
    const scenario = storm(stormScenario(stormConfig({}, { route })), 0, 5);
    for (const end of ['slow', 'lost']) {
      const own = { alertname: 'zabbix', intake: 'zabbix', intake_id: end, host: 'db-1' };
      const annotations = ['summary', `${'x'.repeat(170)} is ${end}`];
      const alert = { labels: labelsFrom(Object.entries(own)), annotations, generatorUrl: '' };
      scenario.append({
        kind: 'alerts',
        source: 'shard',
        alerts: [{ ...alert, startsAt: scenario.now, endsAt: 0 }],
      });
    }
    const { firing, unnamed } = lastRow(storm(scenario, 9, 10).at('1:00'));
    expect([firing.length, unnamed.length]).toEqual([2, 1]);
  });

  it('names fewer problems if their jobs need the space', () => {
    const scenario = storm(stormScenario(), 0, 5);
    for (const [i, env] of ['a', 'b', 'c', 'd', 'e'].entries())
      storm(scenario, 10 + i, 11 + i, { alertname: 'A'.repeat(100), env, job: env.repeat(40) });
    expect(lastRow(scenario.at('1:00')).onCall.bundle.sets).toHaveLength(4);
  });

  it.for(['host', 'env'])(
    'buries no problem of an intake under one summary with many values of %s',
    (label) => {
      const scenario = storm(stormScenario(), 0, 5);
      const hosts = ['mail', 'wiki', 'shop', 'ldap', 'proxy', 'vault', 'db'];
      for (const host of hosts) {
        const own = {
          alertname: 'zabbix',
          host: `web-${hosts.indexOf(host)}`,
          [label]: host,
          intake: 'zabbix',
          intake_id: host,
        };
        const annotations = ['summary', host === 'db' ? 'Database is corrupt' : 'No answer'];
        const alert = { labels: labelsFrom(Object.entries(own)), annotations, generatorUrl: '' };
        const alerts = [{ ...alert, startsAt: scenario.now, endsAt: 0 }];
        scenario.append({ kind: 'alerts', source: 'shard', alerts }).wait('1s');
      }
      const { alerts } = storm(scenario, 9, 10, { alertname: 'Late', [label]: 'late' })
        .at('1:00')
        .notifications.at(-1);
      const named = alerts.map(({ labels }) => labelValue(labels, label));
      expect(named.toSorted()).toEqual(['db', 'late', 'mail', 'shop', 'wiki']);
    },
  );

  it('has only the alerts that are still open', () => {
    const scenario = storm(stormScenario(), 0, 5);
    storm(scenario, 5, 9).at('0:30');
    end(ack(scenario, problem(5)), problem(6)).at('1:00');
    expect(got(scenario).at(-1)).toBe('1:00 bundle of 2');
  });

  it('pages for a newer alert of the group if the alert of a waiting step was acknowledged', () => {
    const integrations = [channel('twilio'), channel('email', {}, { afterMs: 20_000 })];
    const scenario = storm(stormScenario(stormConfig({ integrations })), 0, 5);
    const newer = problem(5, { disk: 'b' });
    ack(storm(scenario, 5, 6).at('0:10').push(newer).at('0:30'), problem(5)).at('6:00');
    expect(
      scenario.notifications.filter((each) => each.integration === SMS).at(-1).alerts,
    ).toHaveLength(2);
  });

  it('is not sent after the person has silenced the storm', () => {
    const scenario = storm(stormScenario(), 0, 20).at('0:30');
    scenario.silence('s1', ['alertname=Down'], { until: '1:00:00' }).at('30:00');
    expect(got(scenario)).toEqual(pages(5, '0:00'));
  });

  it('leaves out an alert that is in a dip, and its return pages', () => {
    const route = { ...stormConfig().route, groupWaitMs: 1_000 };
    const scenario = storm(stormScenario(stormConfig({}, { route })), 0, 5).at('0:02');
    const [a, b] = ['a', 'b'].map((disk) => problem(5, { disk }));
    end(scenario.push(a).push(b).push(problem(6)).at('0:55'), b)
      .at('1:10')
      .push(b)
      .at('7:00');
    expect(got(scenario).slice(5)).toEqual(['1:01 bundle of 2', '5:03 page']);
    expect(lastRow(scenario).firing).toContain(fingerprintOf(b));
  });

  it('has the single pages that have piled up while the channel was down', () => {
    const escalations = [{ name: 'ops', steps: [{ notify: ['ana'], waitMs: 240 * MINUTE }] }];
    const scenario = stormScenario(stormConfig({}, { escalations })).answers(
      SMS,
      ...Array(999).fill(500),
    );
    for (let i = 0; i < 6; i++) storm(scenario, i, i + 1).wait('3m');
    expect(got(scenario.answers(SMS).wait('1m'))).toEqual([expect.stringMatching(/bundle of 6$/)]);
  });

  it('that nobody has got is soon forgotten, also after an attempt with an unknown outcome', () => {
    const integrations = [channel('twilio', { interactive: true })];
    const scenario = storm(stormScenario(stormConfig({ integrations })), 0, 9);
    scenario
      .answers(SMS, 'dies before', ...Array(999).fill(500))
      .at('1:00')
      .leads('node-2')
      .at('9:00');
    expect(scenario.state.messages.size).toBeLessThan(5 + 8);
  });

  it('stops no clock of an escalation', () => {
    const scenario = storm(stormScenario(), 0, 20).at('16:00');
    expect(got(scenario, 'ben/twilio[0]')).toEqual([...pages(5, '15:00'), '16:00 bundle of 15']);
  });

  it('survives a restart and a failover', () => {
    const scenario = storm(stormScenario(), 0, 20)
      .at('0:20')
      .dies()
      .at('0:25')
      .restarts()
      .leads('node-2');
    expect(got(storm(scenario, 20, 22).at('2:00')).slice(5)).toEqual(['1:00 bundle of 17']);
  });

  it('is sent again, marked, if the leader died during its attempt', () => {
    const scenario = storm(stormScenario(), 0, 20)
      .answers(SMS, 'dies after')
      .at('1:05')
      .leads('node-2');
    expect(got(scenario.at('2:00')).slice(5)).toEqual([
      '1:00 bundle of 15',
      '1:05 bundle of 15, marked',
    ]);
  });

  it('that fails counts as one failure, and its pages leave in a new bundle with the pages that came since', () => {
    const scenario = storm(stormScenario(), 0, 20)
      .answers(SMS, { retryAfterMs: 20_000 })
      .at('1:10');
    expect([...entries(scenario.state.failures)].map(([, { count }]) => count)).toEqual([1]);
    expect(got(storm(scenario, 20, 22).at('2:30')).slice(5)).toEqual(['1:20 bundle of 17']);
  });
});

describe('the outcome of a bundle', () => {
  const withFallback = () =>
    stormScenario(stormConfig({ fallback: { receiver: 'backup', afterMs: MINUTE / 2 } }));
  const fallbacks = (scenario) => got(scenario, 'backup/webhook[0]');

  it('brings no fallback for the time that its pages have waited', () => {
    expect(fallbacks(storm(withFallback(), 0, 20).at('10:00'))).toEqual([]);
  });

  it('brings the fallback and the next step of each page if it is a rejection', () => {
    const scenario = storm(withFallback(), 0, 8).answers(SMS, 400).at('1:00');
    expect(fallbacks(scenario)).toEqual(pages(3, '1:00'));
    expect(got(scenario, 'ben/twilio[0]')).toEqual(pages(3, '1:00'));
  });

  it.each([
    ['delivered', 0],
    ['rejected', 3],
  ])('is polled once, and the status %s reaches each page', (result, fallen) => {
    const scenario = storm(withFallback(), 0, 8).answers(SMS, 'accepted').at('1:05');
    expect([scenario.state.followed.size, ...statuses(scenario)]).toEqual([
      1,
      ...Array(3).fill('unconfirmed'),
    ]);
    const notification = scenario.notifications.at(-1).id;
    scenario.append({
      kind: 'outcome',
      notification,
      try: 1,
      result,
      status: 0,
      detail: '',
      tookMs: 1,
    });
    expect(statuses(scenario)).toEqual(Array(3).fill(result));
    expect(fallbacks(scenario.at('5:00'))).toHaveLength(fallen);
  });
});
