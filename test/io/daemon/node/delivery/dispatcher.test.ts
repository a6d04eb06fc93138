/** Which outcomes a node records for attempts of processes that are gone, and for its own. */

import { expect, test } from 'vitest';
import type { ApplyConfig } from '../../../../../src/commands/config/config.ts';
import { LIMITS } from '../../../../../src/commands/limits.ts';
import {
  OWN_FAULT_STATUS,
  type Outcome,
} from '../../../../../src/commands/notifications/delivery.ts';
import type { DeliveryResult, Notifier } from '../../../../../src/io/base/ports/notifier.ts';
import { Dispatcher } from '../../../../../src/io/daemon/node/delivery/dispatcher.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import type {
  Group,
  Notification,
  State,
} from '../../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { changedTable, emptyTable } from '../../../../../src/projections/fold/state/store/table.ts';
import { config } from '../../../../support/scenario-config.ts';
import { VirtualClock } from '../../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../../support/simulator/virtual-time.ts';

const TRYING: Notification = {
  group: 'g',
  groupText: 'g',
  groupLabels: [],
  receiver: 'team',
  integration: 'team/webhook[0]',
  reason: 'first notification',
  decidedAt: 0,
  alerts: [],
  firing: [],
  resolved: [],
  status: 'trying',
  tries: 1,
  wakeAt: 0,
  uncertain: false,
  node: 'n1',
  lastResult: '',
  lastAt: 0,
};

test('a node that leads again records an unknown outcome for the attempt of a crashed leader, although its own attempt still runs', () => {
  const time = new VirtualTime();
  let state = stateWith(TRYING);
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'c', externalUrl: () => '' },
    {
      clock: new VirtualClock({ epochMs: 0 }, { time }),
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      notifiers: new Map(),
      state: () => state,
      // The receiver is slow: the first attempt gets no answer during this test.
      confirmLeadership: () => new Promise(() => undefined),
      report: quiet,
      onConnect: quiet,
    },
  );
  dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
  expect(runToCompletion(dispatcher.interruptedOutcomes())).toEqual([]);

  // Another leader recorded that attempt as unknown, made the next one, and crashed.
  state = stateWith({ ...TRYING, tries: 2, node: 'n2' });
  expect(runToCompletion(dispatcher.interruptedOutcomes())).toMatchObject([
    { notification: '7.0', try: 2, result: 'unknown' },
  ]);
});

const SINCE: readonly (readonly [
  what: string,
  change: Partial<Notification>,
  isWritten: boolean,
])[] = [
  ['is still in progress', {}, true],
  ['was recorded as unknown by another leader', { status: 'owed', uncertain: true }, false],
  ['was repeated by another leader', { tries: 2, node: 'n2' }, false],
];
test.for(SINCE)(
  'a node that leads again sends the request for which it connected, if the attempt %s',
  async ([, change, isWritten]) => {
    const time = new VirtualTime();
    let state = stateWith(TRYING);
    let connected = quiet;
    let written: boolean | undefined;
    const webhook: Notifier = {
      type: 'webhook',
      probe: () => Promise.resolve(true),
      send: async ({ confirm }) => {
        await new Promise<void>((resolve) => (connected = resolve));
        const confirmation = await confirm();
        written = confirmation.isFresh();
        return { result: 'delivered', status: 200, detail: '' };
      },
    };
    const dispatcher = new Dispatcher(
      { node: 'n1', clusterId: 'c', externalUrl: () => '' },
      {
        clock: new VirtualClock({ epochMs: 0 }, { time }),
        logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
        notifiers: new Map([['webhook', webhook]]),
        state: () => state,
        // The node now leads in a later term.
        confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
        report: quiet,
        onConnect: quiet,
      },
    );
    dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
    state = stateWith({ ...TRYING, ...change });
    connected();
    await time.run(1);
    expect(written).toBe(isWritten);
  },
);

test('an attempt is not sent if an edit has detached it, because its key may now mean another channel', async () => {
  const time = new VirtualTime();
  const sent: string[] = [];
  const outcomes: Outcome[] = [];
  const webhook: Notifier = {
    type: 'webhook',
    probe: () => Promise.resolve(true),
    send: ({ id }) => {
      sent.push(id);
      return Promise.resolve({ result: 'delivered', status: 200, detail: '' });
    },
  };
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'c', externalUrl: () => '' },
    {
      clock: new VirtualClock({ epochMs: 0 }, { time }),
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      notifiers: new Map([['webhook', webhook]]),
      state: () => stateWith({ ...TRYING, group: '' }),
      confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
      report: (reported) => outcomes.push(...reported),
      onConnect: quiet,
    },
  );
  dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
  await time.run(1_000);
  expect(sent).toEqual([]);
  expect(outcomes).toMatchObject([{ result: 'retry' }]);
});

const ANSWERS: readonly (readonly [
  what: string,
  result: DeliveryResult,
  recorded: Partial<Outcome>,
])[] = [
  ['a receipt', answered('delivered', { receipt: { ts: '1' } }), { receipt: { ts: '1' } }],
  ['a receipt that is too long', answered('delivered', { receipt: { ts: 'x'.repeat(999) } }), {}],
  ['a wait', answered('retry', { retryAfterMs: 1_000.5 }), { retryAfterMs: 1_001 }],
  [
    'a wait of a year',
    answered('retry', { retryAfterMs: 3.2e10 }),
    { retryAfterMs: LIMITS.retryAfterMs },
  ],
];
test.for(ANSWERS)('it records the part of %s that fits', async ([, result, rest]) => {
  const time = new VirtualTime();
  const reported: Outcome[] = [];
  const state = stateWith(TRYING);
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'c', externalUrl: () => '' },
    {
      clock: new VirtualClock({ epochMs: 0 }, { time }),
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      notifiers: new Map([
        [
          'webhook',
          {
            type: 'webhook',
            probe: () => Promise.resolve(true),
            send: () => Promise.resolve(result),
          },
        ],
      ]),
      state: () => state,
      confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
      report: (outcomes) => reported.push(...outcomes),
      onConnect: quiet,
    },
  );
  dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
  await time.run(1);
  const { status, detail } = result;
  const said = {
    kind: 'outcome',
    notification: '7.0',
    try: 1,
    tookMs: 0,
    status,
    detail,
  } as const;
  expect(reported).toEqual([{ ...said, result: result.result, ...rest }]);
});

test.for([
  ['of the same notification', '7.0', 7_500],
  ['of a notification that this one replaced', '5.0', 7_500],
  ['that a delivery has settled', null, undefined],
] as const)('it tells the time since an unknown outcome %s', async ([, uncertain, expected]) => {
  const time = new VirtualTime();
  const attempts = [
    { startedAt: 1_000, tookMs: 500, node: 'n1', result: 'unknown: no answer' },
    { startedAt: 2_000, tookMs: 500, node: 'n1', result: 'retry 200: waiting' },
  ];
  const row = { ...TRYING, lastAt: 9_000 };
  const doubt = { notification: uncertain, surely: [], maybe: [] };
  const doubts = uncertain === null ? {} : { [row.integration]: doubt };
  const group = { told: {}, doubts } as unknown as Group;
  const base = stateWith(row);
  const state = {
    ...base,
    groups: changedTable(base.groups, [[row.group, group]]),
    notifications: changedTable(base.notifications, [[uncertain ?? '5.0', { ...row, attempts }]]),
  };
  const told: (number | undefined)[] = [];
  const send: Notifier['send'] = ({ uncertainForMs }) => {
    told.push(uncertainForMs);
    return Promise.resolve(answered('delivered', {}));
  };
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'c', externalUrl: () => '' },
    {
      clock: new VirtualClock({ epochMs: 0 }, { time }),
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      notifiers: new Map([['webhook', { type: 'webhook', probe: async () => true, send }]]),
      state: () => state,
      confirmLeadership: () => Promise.resolve({ isFresh: () => true }),
      report: quiet,
      onConnect: quiet,
    },
  );
  dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
  await time.run(1);
  expect(told).toEqual([expected]);
});

function answered(
  result: DeliveryResult['result'],
  rest: Pick<DeliveryResult, 'receipt' | 'retryAfterMs'>,
): DeliveryResult {
  return { result, status: 200, detail: '', ...rest };
}

function stateWith(notification: Notification): State {
  const notifications = changedTable(emptyTable<Notification>(), [['7.0', notification]]);
  const command: ApplyConfig = {
    kind: 'config',
    origin: 'tocsin.yml',
    source: '',
    externalUrl: null,
    config: config(),
  };
  return { ...INITIAL_STATE, config: { index: 1, at: 0, command }, notifications };
}

function quiet(): void {}

test('it records no failure of a receiver to which it sent nothing because another node may lead', async () => {
  const time = new VirtualTime();
  const reported: Outcome[] = [];
  const webhook: Notifier = {
    type: 'webhook',
    probe: () => Promise.resolve(true),
    send: async ({ confirm }) => {
      const isFresh = (await confirm()).isFresh();
      return { result: isFresh ? 'delivered' : 'retry', status: 0, detail: 'not confirmed' };
    },
  };
  const state = { ...stateWith(TRYING), reducers: { version: 4 } };
  const dispatcher = new Dispatcher(
    { node: 'n1', clusterId: 'c', externalUrl: () => '' },
    {
      clock: new VirtualClock({ epochMs: 0 }, { time }),
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      notifiers: new Map([['webhook', webhook]]),
      state: () => state,
      confirmLeadership: () => Promise.resolve({ isFresh: () => false }),
      report: (outcomes) => reported.push(...outcomes),
      onConnect: quiet,
    },
  );
  dispatcher.start({ kind: 'attempt', notification: '7.0', try: 1, node: 'n1' });
  await time.run(1);
  expect(reported).toMatchObject([{ result: 'retry', status: OWN_FAULT_STATUS }]);
});
