/** Laws of input: no request leads to a proposal that the log would refuse. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { batchFromWire, batchToWire, type Command } from '../../../../src/commands/command.ts';
import { normalSeriesName } from '../../../../src/io/base/lib/text/series-name.ts';
import { alertmanagerTime, readTime } from '../../../../src/io/base/lib/time/alertmanager-times.ts';
import {
  PostedAlerts,
  pushCommands,
} from '../../../../src/io/daemon/http/alertmanager/posted-alerts.ts';
import { readPostedSilence } from '../../../../src/io/daemon/http/alertmanager/posted-silence.ts';
import type { Lateness } from '../../../../src/io/daemon/http/modules.ts';
import { observeCommands, Readings } from '../../../../src/io/daemon/http/tocsin/observations.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { thorough } from '../../../support/thorough.ts';
import { NOON } from './harness.ts';

const rules = {
  classicNames: false,
  now: NOON,
  resolveTimeoutMs: 300_000,
  over: () => undefined,
};

/** Usually a valid value, sometimes any value. */
function mostly(meant: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> {
  return fc.oneof({ weight: 12, arbitrary: meant }, { weight: 1, arbitrary: fc.jsonValue() });
}

const word = fc.oneof(
  { weight: 3, arbitrary: fc.string({ unit: 'binary', maxLength: 8 }) },
  { weight: 1, arbitrary: fc.constantFrom('__proto__', 'constructor', '', '\ud800', 'a"b\\c\n') },
);
const date = fc.date({ min: new Date(NOON - 9e6), max: new Date(NOON + 9e6), noInvalidDate: true });
const timeish = mostly(
  fc.oneof(
    date.map((each) => each.toISOString()),
    fc.constantFrom(undefined, null, '', '0001-01-01T00:00:00.000Z', '1950-01-01T00:00:00Z'),
  ),
);
const labelsish = mostly(fc.dictionary(word, mostly(word), { maxKeys: 3 }));
const alertish = mostly(
  fc.record(
    {
      labels: labelsish,
      annotations: labelsish,
      startsAt: timeish,
      endsAt: timeish,
      generatorURL: mostly(word),
    },
    { requiredKeys: [] },
  ),
);

/** What a client sends is text before it is a value. */
function sent(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value) ?? 'null') as unknown;
}

function survivesTheLog(commands: readonly Command[]): void {
  const batch = { at: NOON, commands };
  expect(batchFromWire(batchToWire(batch))).toEqual(batch);
}

describe('laws of posted bodies', () => {
  it('an alert is stored or named as a problem, and a stored one survives the log', async () => {
    await fc.assert(
      fc.property(fc.array(alertish, { maxLength: 5 }), (posted) => {
        const alerts = new PostedAlerts(rules);
        alerts.read(sent(posted) as readonly unknown[], 0);
        expect(alerts.alerts.length + alerts.problems.count).toBe(posted.length);
        survivesTheLog([...pushCommands('law', alerts.alerts)]);
      }),
      { numRuns: thorough(500, 150) },
    );
  });

  it('a silence is refused, or survives the log', async () => {
    const matcherish = fc.record({
      name: mostly(word),
      value: mostly(word),
      isRegex: mostly(fc.boolean()),
    });
    const silenceish = fc.record({
      matchers: mostly(fc.array(matcherish, { minLength: 1, maxLength: 3 })),
      startsAt: timeish,
      endsAt: timeish,
      createdBy: mostly(word),
      comment: mostly(word),
      annotations: labelsish,
    });
    await fc.assert(
      fc.property(silenceish, (posted) => {
        const silence = readPostedSilence(sent(posted), rules);
        if (!silence.ok) return;
        survivesTheLog([{ kind: 'silence', freshId: 'fresh', ...silence.value }]);
      }),
      { numRuns: thorough(500, 150) },
    );
  });

  it('readings are refused, or survive the log in their order', async () => {
    const node = new InstantNode(new HandClock(NOON));
    const readingish = fc.record({ series: mostly(word), value: mostly(fc.double()) });
    await fc.assert(
      fc.property(fc.array(readingish, { maxLength: 5 }), (posted) => {
        const names = { normalSeriesName, lateness: (): Lateness => 'on-time' };
        const readings = new Readings(names, () => undefined);
        readings.readJson(sent(posted) as readonly unknown[], 0);
        expect(readings.count).toBe(posted.length);
        const commands = [...observeCommands(node, readings.value)];
        const values = commands.flatMap((command) => [...command.values]);
        expect(values).toEqual(readings.value.map(({ value }) => value));
        survivesTheLog(commands);
      }),
    );
  });

  it('a time that was shown is read as the same time', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 253_402_300_799_999 }), (epochMs) => {
        expect(readTime(alertmanagerTime(epochMs))).toBe(epochMs);
      }),
    );
  });

  it('times are written alike, whichever was written before', async () => {
    const day = fc.integer({ min: 0, max: 2_932_897 });
    const inDay = fc.array(fc.integer({ min: 0, max: 86_399_999 }), { maxLength: 4 });
    await fc.assert(
      fc.property(day, inDay, (days, times) => {
        for (const ms of times) {
          const epochMs = Math.max(1, days * 86_400_000 + ms);
          expect(alertmanagerTime(epochMs)).toBe(new Date(epochMs).toISOString());
        }
      }),
    );
  });
});
