/** `max_open` and memory pressure refuse only the new alerts of an intake. */

import { describe, expect, it } from 'vitest';
import type { IntakeEvent, IntakeRequest } from '../../../../../src/commands/input/intakes.ts';
import { Admission } from '../../../../../src/io/daemon/node/admission/admission.ts';
import type { MemoryPressure } from '../../../../../src/io/daemon/node/admission/memory-pressure.ts';
import { get } from '../../../../../src/projections/fold/state/store/table.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { InstantNode } from '../../../../support/instant-node.ts';
import { config } from '../../../../support/scenario-config.ts';
import { intake } from '../../../connectors/intakes/fixtures.ts';

/** `+a` triggers the id `a`, and `-a` closes it. */
function request(text: string): IntakeRequest {
  const events = text.split(' ').map((word): IntakeEvent => {
    const id = word.slice(1);
    const isTrigger = word.startsWith('+');
    const labels = isTrigger ? ['intake', 'zabbix', 'intake_id', id] : [];
    const action = isTrigger ? 'trigger' : 'close';
    return { action, id, labels, annotations: [], url: '', senderAt: 0, user: '' };
  });
  return { kind: 'intake', intake: 'zabbix', format: 'oncall', events };
}

/** An intake with a `max_open` of 2. */
function world() {
  const clock = new HandClock(0);
  const node = new InstantNode(clock);
  const model = config({ intakes: [intake({ maxOpen: 2 })] });
  node.fold([{ kind: 'config', origin: '', source: '', externalUrl: null, config: model }]);
  const budget = {
    pressure: 'ample' as MemoryPressure,
    awaitsCollection: () => false,
    limitBytes: null,
    reserve: () => 0,
    release: () => undefined,
    shortfall: () => Promise.resolve(null),
  };
  const refused: string[] = [];
  const admission = new Admission(
    {
      clock,
      budget,
      state: () => node.view().state,
      time: () => node.time(),
      seriesId: () => -1,
      onRefused: (limit, count) => refused.push(`${limit} ${count}`),
    },
    {
      isPruning: () => false,
      // The fold comes later than the admission of concurrent requests, as in a real node.
      append: (commands) => Promise.resolve().then(() => node.fold(commands)),
      offer: () => false,
    },
  );
  return {
    budget,
    node,
    refused,
    send: (text: string) => admission.admit([request(text)]),
    open: () => get(node.view().state.intakes, 'zabbix')?.open,
  };
}

describe('at max_open', () => {
  it('a new id is refused, while repeats and closes pass', async () => {
    const { open, refused, send } = world();
    await send('+a +b');
    expect(await send('+c')).toMatchObject({ code: 'over-limit', leftOut: 1 });
    expect(await send('+a -never')).toMatchObject({ ok: true });
    await send('-a');
    expect([(await send('+c')).ok, open(), refused]).toEqual([true, 2, ['max_open 1']]);
  });

  it.each([
    ['+a +a +b +c +d', 2],
    ['+a +b -a +c +d', 1],
    ['+a +b -a -a +c +a', 1],
    ['-x +a +b +c', 1],
  ])('of the list %s, what fits is taken', async (events, leftOut) => {
    const { open, send } = world();
    expect([await send(events), open()]).toMatchObject([{ leftOut }, 2]);
  });

  it('concurrent requests share the capacity, and an id that both send counts once', async () => {
    const { open, send } = world();
    const results = await Promise.all(['+a', '+a', '+b', '+c'].map(send));
    expect([results.map(({ ok }) => ok), open()]).toEqual([[true, true, true, false], 2]);
  });

  it('an alert that is folded, but whose request has not ended, counts once', async () => {
    const { node, send } = world();
    const first = send('+a');
    node.fold([request('+a')]);
    expect(await Promise.all([first, send('+b')])).toMatchObject([{ ok: true }, { ok: true }]);
  });
});

describe('when memory is full', () => {
  it('a new id is refused, while repeats and closes pass', async () => {
    const { budget, open, send } = world();
    await send('+a');
    budget.pressure = 'full';
    expect(await send('+a +b -a')).toMatchObject({ code: 'memory', leftOut: 1 });
    expect(open()).toBe(0);
  });
});
