/** Random storms: whatever people, senders and the cluster do, bundles lose no page and keep the phone bearable. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import { thorough } from '../../support/thorough.ts';
import { ack, end, MINUTE } from '../on-call/scenario.ts';
import { channel, problem, storm, stormConfig, stormScenario } from './storm-scenario.ts';

const id = fc.integer({ min: 0, max: 29 });
const event = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(fc.constant('storm'), id, fc.integer({ min: 1, max: 12 })) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('wait'), fc.integer({ min: 1, max: 200 })) },
  fc.tuple(fc.constantFrom('ack', 'end'), id),
  fc.tuple(fc.constantFrom('failover', 'reload', 'rename')),
  fc.tuple(fc.constant('answer'), fc.constantFrom(500, 'dies before', 'dies after')),
);

it('tells the person of every alert that stays open, and lets no page wait for over five minutes', async () => {
  let bundles = 0;
  const property = fc.property(fc.array(event, { minLength: 5, maxLength: 25 }), (events) => {
    const push = channel('ntfy', { topic: 'ana' }, { sendResolved: true });
    const orders = [[push], [channel('ntfy', { topic: 'other' }), { ...push, position: 1 }]];
    let order = 0;
    const model = () => stormConfig({ integrations: orders[order] });
    const key = () => `ana/ntfy[${order}]`;
    const scenario = stormScenario(model());
    for (const [kind, first, count] of events) {
      if (kind === 'storm') storm(scenario, first, first + count);
      if (kind === 'wait') scenario.wait(`${first}s`);
      if (kind === 'ack') ack(scenario, problem(first));
      if (kind === 'end') end(scenario, problem(first));
      if (kind === 'answer') scenario.answers(key(), first);
      if (kind === 'rename') order = 1 - order;
      if (kind === 'reload' || kind === 'rename') scenario.config(model());
      if (kind === 'failover') scenario.dies().restarts();
      scenario.leads('node-2');
    }
    scenario.answers('ana/ntfy[0]').answers('ana/ntfy[1]').wait('11m');
    for (const [, row] of entries(scenario.state.notifications))
      expect((row.waitsUntil ?? 0) - row.decidedAt).toBeLessThanOrEqual(5 * MINUTE);
    const told = new Set(
      scenario.notifications.flatMap(({ alerts, id: sent, integration, reason }) => {
        if (!integration.startsWith('ana/')) return [];
        if (reason !== 'bundle') return alerts.map(({ fingerprint }) => fingerprint);
        bundles++;
        const { firing, unnamed } = get(scenario.state.notifications, sent);
        return [...firing, ...unnamed];
      }),
    );
    const untold = [...entries(scenario.state.alerts)].filter(
      ([each, { resolved }]) => !resolved && !get(scenario.state.acks, each) && !told.has(each),
    );
    expect(untold).toEqual([]);
    expect(pageBytes(fold(scenario.log).state)).toEqual(pageBytes(scenario.state));
  });
  await fc.assert(property, { numRuns: thorough(500, 15) });
  expect(bundles).toBeGreaterThan(0);
});
