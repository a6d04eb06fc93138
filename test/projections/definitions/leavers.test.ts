/** Who is paged when a person leaves during an incident, and a successor takes their place. */

import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { DefinitionKind } from '../../../src/commands/config/definitions.ts';
import type { WantedChange } from '../../../src/io/base/ports/definitions.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { planSuccession } from '../../../src/io/service/actions/people/succession.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { define } from '../../support/scenario-definitions.ts';
import { keyOf } from '../life-cycle/scenario.ts';
import { critical, hook, Site } from '../reload/site.ts';

const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: none, group_by: [alertname], group_wait: 0s, group_interval: 1m}
receivers: [{name: none}]
`;
const A = critical('A', { host: 'db-1' });

function change(site: Site, ...wanted: readonly WantedChange[]): Site {
  const context = { applied: configOf(site.state).command, classicNames: false };
  const changes = wanted.map(({ kind, name, successor, value }) => {
    const own = { kind, name, expected: null, ...(successor !== undefined && { successor }) };
    if (value === null) return { ...own, definition: null };
    const read = readDefinition(kind, name, JSON.stringify(value), context);
    if (!read.ok) throw new Error(read.message);
    return { ...own, definition: read.definition };
  });
  return site.append(define(...changes));
}

/** Step 1 notifies `first`, and step 2 is ben. Ana is always on call in the schedule `primary`. */
function siteOf(first = 'primary'): Site {
  const site = new Site(FILE);
  const put = (kind: DefinitionKind, name: string, text: string): Site =>
    change(site, { kind, name, value: parse(text) });
  for (const name of ['ana', 'ben', 'cem']) put('people', name, `webhook_configs: [${hook(name)}]`);
  put('schedules', 'primary', 'rotations: [{people: [ana], start: 2026-01-05T00:00, shift: 1w}]');
  const steps = `[{notify: [${first}], wait: 10m}, {notify: [ben], wait: 30m}]`;
  put('escalations', 'ops', `{ack_hold: 1h, steps: ${steps}}`);
  return put('subscriptions', 'all', '{matchers: [severity=critical], escalation: ops}');
}

function plannedLeave(site: Site): readonly WantedChange[] {
  const planned = runToCompletion(planSuccession(site.state, 'ana', 'cem', 0));
  if ('declined' in planned) throw new Error(planned.declined);
  return planned.changes;
}

const leave = (site: Site): Site => change(site, ...plannedLeave(site));

describe('when ana leaves, and cem is her successor', () => {
  it.each(['primary', 'ana'])(
    'he gets her unanswered page at once, if step 1 names %s',
    (first) => {
      const site = leave(siteOf(first).push(A).at('2:30'));
      expect(site.at('11:00').ledger()).toEqual([
        '0:00 ana escalation step: A',
        '2:30 cem hand-over: A',
        '10:00 ben escalation step: A',
      ]);
    },
  );

  it('the alerts that she has acknowledged or holds page again, and climb', () => {
    const site = siteOf().push(A).at('1:00').acknowledge(A);
    site
      .at('2:00')
      .push(critical('A', { host: 'db-2' }))
      .at('5:30');
    expect(site.state.acks.size).toBe(2);
    leave(site).at('16:00');
    expect(site.state.acks.size).toBe(0);
    expect([site.ledger('cem'), site.ledger('ben')]).toEqual([
      ['5:30 cem escalation step: A A'],
      ['15:30 ben escalation step: A A'],
    ]);
  });

  it('an acknowledgement and a hold under her typed name end too', () => {
    const site = leave(siteOf().push(A).at('1:00').acknowledge(A, 'Ana').at('2:00'));
    site.at('3:00').push(critical('A', { host: 'db-2' }));
    expect([site.state.acks.size, site.ledger('cem')[0]]).toEqual([
      0,
      expect.stringMatching(/^2:00\S* cem escalation step: A$/),
    ]);
  });

  it('the acknowledgement of a colleague stays', () => {
    const site = leave(siteOf().push(A).at('1:00').acknowledge(A, 'ben').at('2:00'));
    expect([site.at('20:00').ledger('cem'), site.state.acks.size]).toEqual([[], 1]);
  });

  it('her acknowledgement does not come back with an alert that was in a dip', () => {
    const site = siteOf().push(A).at('1:00');
    const terms = {
      author: 'ana',
      comment: '',
      durationMs: 3_600_000,
      before: site.log.length + 1,
    };
    site.append({ kind: 'ack', alerts: [keyOf(A)], ...terms });
    leave(site.at('2:00').resolve(A).at('4:00')).at('5:00').push(A).at('8:00');
    expect(site.ledger('cem')).toEqual([expect.stringMatching(/^5:00 cem escalation step: A/)]);
  });

  it('he gets the running shift of her override', () => {
    const site = siteOf();
    change(site, {
      kind: 'schedules',
      name: 'primary',
      value: parse('rotations: [{people: [ben], start: 2026-01-05T00:00, shift: 1w}]'),
    });
    const startsAt = site.now;
    const endsAt = site.now + 3_600_000;
    const times = { startsAt, endsAt, forgetAt: endsAt + 30 * 86_400_000 };
    site.append({
      kind: 'override',
      schedule: 'primary',
      id: 'o',
      person: 'ana',
      ...times,
      author: 'ana',
      comment: '',
    });
    expect(leave(site.push(A).at('2:30')).at('5:00').ledger()).toEqual([
      '0:00 ana escalation step: A',
      '2:30 cem hand-over: A',
    ]);
  });

  it.each([false, true])('he gets her open page by hand (acknowledged: %s)', (isAcknowledged) => {
    const labels = { alertname: 'TocsinPage', id: '1', to: 'ana' };
    const page = {
      labels: Object.entries(labels).flat(),
      to: 'ana',
      summary: 'help',
      author: 'ben',
    };
    const site = siteOf()
      .append({ kind: 'page', ...page })
      .at('1:00');
    if (isAcknowledged) site.acknowledge(labels);
    expect(leave(site.at('2:30')).at('4:00').ledger('cem')).toEqual([
      expect.stringMatching(/^2:30 cem (?:hand-over|escalation step): TocsinPage/),
    ]);
  });

  it('nothing changes if he has been deleted since the request was planned', () => {
    const site = siteOf();
    change(site, {
      kind: 'schedules',
      name: 'primary',
      value: parse('rotations: [{people: [ben], start: 2026-01-05T00:00, shift: 1w}]'),
    });
    const planned = plannedLeave(site);
    change(change(site, { kind: 'people', name: 'cem', value: null }), ...planned);
    expect(configOf(site.state).command.config.receivers.map(({ name }) => name)).toContain('ana');
  });
});
