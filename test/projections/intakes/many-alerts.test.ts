/**
 * The work for thousands of open alerts of an intake, each with its own group. Work is counted in rows that are read or
 * written, so the tests need no clock.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { IntakeEvent } from '../../../src/commands/input/intakes.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { nextCronTime } from '../../../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nextCommandsInterruptibly } from '../../../src/projections/decisions/next-commands.ts';
import { DEFERRED_RETRY_MS } from '../../../src/projections/fold/alerting/life-cycle/life-cycle.ts';
import { AttemptQueue } from '../../../src/projections/fold/alerting/notifications/attempt-queue.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { DEFAULT_STATE_LIMITS } from '../../../src/projections/fold/state/state-limits.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import type { Interruptible } from '../../../src/projections/fold/state/store/interruptible.ts';
import { nextTimer } from '../../../src/projections/fold/state/store/timers.ts';
import { rowsVisited } from '../../../src/projections/fold/state/store/visited.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { deferredAlerts, waitingCounts } from '../../../src/projections/views/sources/registry.ts';
import { NEW_CLUSTER } from '../../support/scenario-fold.ts';
import { thorough } from '../../support/thorough.ts';
import { edited, modelOf } from '../reload/site.ts';
import { BASE, ZABBIX } from './tools.ts';

/** The most rows that work may visit without yielding. */
const STEP_ROWS_MAX = 10_000;
/** A loop that changes each alert exceeds `STEP_ROWS_MAX` at both sizes. A mere scan exceeds it only at the larger size. */
const ALERTS = thorough(25_000, 5_000);
const EVENTS_PER_COMMAND = 1_000;
const GROUP_INTERVAL_MS = 300_000;
const HOUR_MS = 3_600_000;

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

/** A fold and its leader. It records, for each kind of work, the most rows that were visited without yielding. */
class CountedFold {
  readonly mostRows = new Map<string, number>();
  at = Date.parse('2026-01-05T00:00:00Z');
  readonly #projection: Projection;
  readonly #queue = new AttemptQueue();
  #index = 0;

  constructor(state = NEW_CLUSTER) {
    this.#projection = new Projection(state);
  }

  get state(): State {
    return this.#projection.state;
  }

  /** Returns a second fold that continues from the same state. */
  fork(): CountedFold {
    const fork = new CountedFold(this.state);
    [fork.at, fork.#index] = [this.at, this.#index];
    return fork;
  }

  count<Result>(what: string, work: Interruptible<Result>): Result {
    for (;;) {
      const before = rowsVisited();
      const step = work.next();
      this.mostRows.set(what, Math.max(this.mostRows.get(what) ?? 0, rowsVisited() - before));
      if (step.done === true) return step.value;
    }
  }

  fold(what: string, ...commands: readonly Command[]): void {
    this.count(
      what,
      this.#projection.foldInterruptibly(++this.#index, { at: ++this.at, commands }),
    );
  }

  /** Folds what the leader appends next. */
  lead(what: string): void {
    const zones = { localTimeIn, nextCronTime };
    const node = { node: 'n1', integrationTypes: new Set(['webhook']), underWay: [] };
    const options = { ...zones, ...node, queue: this.#queue, appliedAt: this.at, holdUntil: 0 };
    const commands = this.count(what, nextCommandsInterruptibly(this.state, this.at, options));
    this.fold(`the fold of ${what}`, ...commands);
  }

  /** The kinds of work that have visited too many rows without yielding. */
  stalls(): readonly (readonly [what: string, rows: number])[] {
    return [...this.mostRows].filter(([, rows]) => rows > STEP_ROWS_MAX);
  }
}

function reload(intake: string, maxAlerts = 1_000_000): Command {
  const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
  const config = modelOf(`${BASE}intakes: [${intake}]\n`);
  return { kind: 'config', ...file, config, limits: { ...DEFAULT_STATE_LIMITS, maxAlerts } };
}

function request(
  action: IntakeEvent['action'],
  ids: readonly number[],
  severity = 'error',
): Command {
  const events = ids.map(String).map((id): IntakeEvent => {
    const labels = labelsFrom(
      Object.entries({ alertname: 'zabbix', intake: 'zabbix', intake_id: id, severity }),
    );
    return { action, id, labels, annotations: [], url: '', senderAt: 0, user: '' };
  });
  return { kind: 'intake', intake: 'zabbix', format: 'opsgenie', events };
}

/** Returns the requests with one event for each of the alerts. */
function storm(action: IntakeEvent['action']): readonly Command[] {
  const ids = Array.from({ length: EVENTS_PER_COMMAND }, (_, i) => i);
  return Array.from({ length: ALERTS / EVENTS_PER_COMMAND }, (_, n) =>
    request(
      action,
      ids.map((i) => n * EVENTS_PER_COMMAND + i),
    ),
  );
}

const opened = new CountedFold();

beforeAll(() => {
  opened.fold('the first reload', reload(ZABBIX));
  opened.fold('a storm', ...storm('trigger'));
  for (let turn = 0; turn < 3; turn++) opened.lead('a tick');
}, 120_000);

it("folds a storm in one entry, and makes the leader's decisions, in steps", () => {
  expect([opened.state.alerts.size, opened.state.groups.size]).toEqual([ALERTS, ALERTS]);
  expect(opened.state.notifications.size).toBeGreaterThan(1_000);
  expect(opened.stalls()).toEqual([]);
});

it.each<[string, readonly Command[], open: number]>([
  ['another grouping', [reload(edited(ZABBIX, ['ops', 'ops, group_by: [intake]']))], ALERTS],
  ['a rename', [reload(edited(ZABBIX, ['zabbix', 'monitoring']))], ALERTS],
  ['a removal', [reload('')], 0],
  ['an acknowledgement of all alerts', storm('acknowledge'), ALERTS],
  ['a close of all alerts', storm('close'), 0],
])('folds %s in steps', (what, commands, open) => {
  const fold = opened.fork();
  fold.fold(what, ...commands);
  fold.at += GROUP_INTERVAL_MS;
  for (let turn = 0; turn < 2; turn++) fold.lead('the next tick');
  expect([fold.state.intakeAlerts.size, fold.stalls()]).toEqual([open, []]);
});

it('shortens close_after, and lets all alerts expire, in steps', () => {
  const fold = opened.fork();
  fold.fold('the reload', reload(edited(ZABBIX, ['routes', 'close_after: 1h, routes'])));
  fold.at += HOUR_MS;
  fold.fold('the wait for an answer', { kind: 'clock' });
  expect(fold.state.intakeAlerts.size).toBe(ALERTS);
  fold.at += 24 * HOUR_MS;
  fold.fold('the expiry', { kind: 'clock' });
  expect([fold.state.intakeAlerts.size, fold.stalls()]).toEqual([0, []]);
});

it('folds a single event without visiting the other alerts', () => {
  const fold = opened.fork();
  const commands = {
    'a new alert': request('trigger', [ALERTS]),
    'a repeat': request('trigger', [1]),
    'a higher severity': request('trigger', [2], 'critical'),
    'an acknowledgement': request('acknowledge', [3]),
    'a withdrawal': request('unacknowledge', [3]),
    'a close': request('close', [4]),
  };
  const rows = Object.entries(commands).map(([what, command]) => {
    const before = rowsVisited();
    fold.fold(what, command);
    return [what, rowsVisited() - before] as const;
  });
  expect(rows.filter(([, count]) => count > ALERTS / 10)).toEqual([]);
});

it('tries deferred alerts again in steps, and in one entry', () => {
  const fold = new CountedFold();
  fold.fold('the first reload', reload(ZABBIX, 1));
  fold.fold('a storm', ...storm('trigger'));
  for (let i = 0; i < 100; i++) fold.fold('a late event', request('trigger', [ALERTS + i]));
  fold.count('the count', waitingCounts(fold.state));
  expect(deferredAlerts(fold.state)).toBe(ALERTS + 99);

  let entries = 0;
  const end = fold.at + DEFERRED_RETRY_MS;
  for (; nextTimer(fold.state.foldTimers) <= end; entries++) {
    fold.at = nextTimer(fold.state.foldTimers) - 1;
    fold.fold('a retry', { kind: 'clock' });
  }
  expect(entries).toBe(1);

  fold.fold('a higher limit', reload(ZABBIX));
  fold.at += DEFERRED_RETRY_MS;
  fold.fold('the last retry', { kind: 'clock' });
  expect([fold.state.alerts.size, fold.stalls()]).toEqual([ALERTS + 100, []]);
});
