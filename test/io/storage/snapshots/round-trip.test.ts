/** What is saved is what is loaded, whatever was folded before and whatever is folded after. */

import * as fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { rootOf } from '../../../../src/io/storage/snapshots/root.ts';
import { decodeBatch } from '../../../../src/log/codec.ts';
import { Projection } from '../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { check, config, receiver, route } from '../../../support/scenario-config.ts';
import { pageBytes } from '../../../support/scenario-fold.ts';
import { Scenario } from '../../../support/scenario.ts';
import { thorough } from '../../../support/thorough.ts';
import {
  busyScenario,
  metaOf,
  keepNewest,
  openStore,
  removeTemporaryFolders,
  temporaryFolder,
} from './store.ts';

afterEach(removeTemporaryFolders);

describe('a snapshot store', () => {
  it('that is new is empty, and says nothing is wrong', async () => {
    const store = await openStore(`${temporaryFolder()}/snapshots`);
    expect(await store.load()).toEqual({
      manifest: null,
      state: INITIAL_STATE,
      problems: [],
      isReceived: false,
    });
    await store.close();
  });

  it('returns the state of the newest snapshot, with its metadata', async () => {
    const folder = temporaryFolder();
    const scenario = busyScenario();
    const store = await openStore(folder);
    const { manifest } = await store.save(scenario.state, metaOf(scenario));
    await store.close();

    const again = await openStore(folder);
    const loaded = await again.load();
    expect(loaded.manifest).toEqual(manifest);
    expect(pageBytes(loaded.state)).toEqual(pageBytes(scenario.state));
    expect(loaded.problems).toEqual([]);
    await again.close();
  });

  it('takes two saves that overlap one after the other', async () => {
    const scenario = busyScenario();
    const store = await openStore(temporaryFolder());
    const first = store.save(scenario.state, metaOf(scenario));
    scenario.reading('servers.c.cpu', 99);
    const second = store.save(scenario.state, metaOf(scenario));
    const pruned = keepNewest(store, 1);
    await Promise.all([first, second, pruned]);
    expect(pageBytes((await store.load()).state)).toEqual(pageBytes(scenario.state));
    await store.close();
  });
});

describe('law: for any run of commands', () => {
  it('save and load give the same state, the same root and the same future', async () => {
    await fc.assert(
      fc.property(steps, steps, steps, async (before, between, future) => {
        // Given a scenario with a random history, whose state is saved halfway and at the end.
        const folder = temporaryFolder();
        const scenario = new Scenario({ config: null });
        const store = await openStore(folder);
        for (const play of before) play(scenario);
        await store.save(scenario.state, metaOf(scenario));
        for (const play of between) play(scenario);
        const { manifest } = await store.save(scenario.state, metaOf(scenario));
        await store.close();

        // When it is loaded by another process.
        const again = await openStore(folder);
        const { state } = await again.load();
        await again.close();

        // Then it has the same bytes, and the same root when that is computed anew.
        expect(pageBytes(state)).toEqual(pageBytes(scenario.state));
        expect(rootOf(state)).toBe(manifest.root);
        expect(rootOf(scenario.state)).toBe(manifest.root);

        // And whatever is appended next folds to the same state from it.
        for (const play of future) play(scenario);
        const projection = new Projection(state);
        for (const [i, bytes] of scenario.log.slice(manifest.index).entries()) {
          projection.apply(manifest.index + i + 1, decodeBatch(bytes));
        }
        expect(pageBytes(projection.state)).toEqual(pageBytes(scenario.state));
        removeTemporaryFolders();
      }),
      { numRuns: thorough(40, 12) },
    );
  });
});

type Step = (scenario: Scenario) => void;

const host = fc.constantFrom('a', 'b', 'c', '__proto__', 'ü');
/** Minus zero has no bytes of its own, and halves have no short form. */
const value = fc.constantFrom(0, -0, 50, 95, 99.5, 1e300, -1);

const models = [
  config({ checks: [check({ for: '1m' })] }),
  config({ checks: [check(), check({ name: 'Quiet', series: 'servers.*.cpu', missing: '5m' })] }),
  config({
    route: route({ routes: [route({ to: 'other', when: ['host=~"a|b"'], by: 'all' })] }),
    receivers: [receiver('team'), receiver('other', true, false)],
  }),
];

const step: fc.Arbitrary<Step> = fc.oneof(
  fc.tuple(host, value).map(([name, number]): Step => (scenario) => {
    scenario.reading(`servers.${name}.cpu`, number);
  }),
  fc.tuple(host, fc.boolean()).map(([name, ends]): Step => (scenario) => {
    const labels = { alertname: 'Pushed', host: name };
    scenario.push(labels, ends ? { until: scenario.clock() } : {});
  }),
  fc.tuple(host, fc.integer({ min: 1, max: 3 })).map(([name, n]): Step => (scenario) => {
    scenario.silence(`s-${n}`, [`host="${name}"`], { until: '9999:00:00' });
  }),
  fc.integer({ min: 1, max: 3 }).map((n): Step => (scenario) => {
    scenario.unsilence(`s-${n}`);
  }),
  fc.constantFrom(...models).map((model): Step => (scenario) => {
    scenario.config(model);
  }),
  fc.constantFrom('1s', '1m', '7m', '5h').map((text): Step => (scenario) => {
    scenario.wait(text);
  }),
  fc.constantFrom('ok' as const, 500, 400, 'hangs' as const).map((answer): Step => (scenario) => {
    scenario.answers('team', answer);
  }),
);

const steps = fc.array(step, { maxLength: 12 });
