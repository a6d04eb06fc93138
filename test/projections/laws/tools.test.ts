/** What a tool says is what the receivers saw: the timeline, `report` and `explain` against the ledger of a history. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { ask, recorded } from '../../io/replay/incident.ts';
import type { ReceivedNotification } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { DRIVERS } from './drivers.ts';
import { histories, play, SETTLE_TICKS, worldOf } from './histories.ts';
import { RECEIVERS } from './world.ts';

/** The answers of each receiver to its first requests. With `unreadable` it has the message, and nobody can know that. */
const troubles = fc.array(fc.constantFrom('ok' as const, 503, 'unreadable' as const), {
  maxLength: 4,
});

interface Message {
  readonly integration: string;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

function messageOf({ alerts, integration }: ReceivedNotification): Message {
  const keys = (isResolved: boolean) =>
    alerts.filter(({ resolved }) => resolved === isResolved).map(({ fingerprint }) => fingerprint);
  return { integration, firing: keys(false), resolved: keys(true) };
}

function lines(messages: readonly Message[]): readonly string[] {
  return messages
    .map(({ firing, integration, resolved }) =>
      [integration, 'firing', ...firing.toSorted(), 'resolved', ...resolved.toSorted()].join(' '),
    )
    .toSorted();
}

describe.each(DRIVERS)('the tools, about "%s"', (_, driver) => {
  it('name the messages that the receivers got, and call no other message delivered', async () => {
    const property = fc.property(histories(driver), troubles, async (history, answers) => {
      const world = worldOf(driver, history);
      for (const receiver of RECEIVERS) world.scenario.answers(receiver, ...answers);
      const { notifications } = play(world, history).run(SETTLE_TICKS, []).scenario;
      const taken = answers.filter((answer) => answer !== 503);
      const confirmed = RECEIVERS.flatMap((receiver) =>
        notifications
          .filter(({ integration }) => integration.startsWith(`${receiver}/`))
          .filter((_each, i) => taken[i] !== 'unreadable'),
      ).map(messageOf);
      const folder = await recorded(world.scenario);
      const story = world.story();

      const timeline = await ask(replayCommand, folder, '--what', 'outcome', '-o', 'jsonl');
      const outcomes = timeline.text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Message & { readonly result?: string })
        .filter(({ result }) => result !== undefined);
      const withResult = (...results: readonly string[]) =>
        outcomes.filter(({ result = '' }) => results.includes(result));
      expect(lines(withResult('delivered')), `\n${story}`).toEqual(lines(confirmed));
      expect(lines(withResult('delivered', 'unknown')), `\n${story}`).toEqual(
        lines(notifications.map(messageOf)),
      );

      const reported = await ask(reportCommand, folder, '-o', 'json');
      const report = reportSchema.parse(JSON.parse(reported.text));
      const delivered = report.notifications.filter(({ result }) => result === 'delivered');
      expect(lines(delivered), `report\n${story}`).toEqual(lines(confirmed));
      expect(report.notifications.flatMap(({ attempts }) => attempts)).toHaveLength(
        outcomes.length,
      );

      const explained = await ask(
        explainCommand,
        folder,
        'alertname=~".+"',
        '--full',
        '-o',
        'json',
      );
      const { stories } = storiesSchema.parse(JSON.parse(explained.text));
      const said = stories.flatMap(({ fingerprint, lines: own }) =>
        own
          .filter(({ what }) => what === 'notified')
          .flatMap(({ receiver, times }) =>
            Array<string>(times).fill(`${receiver} ${fingerprint}`),
          ),
      );
      const got = confirmed.flatMap(({ firing, integration, resolved }) =>
        [...firing, ...resolved].map((key) => `${integration.split('/')[0]} ${key}`),
      );
      const texts = stories.flatMap((each) => [
        JSON.stringify(each.labels),
        ...each.lines.map((l) => `${l.at} ${l.what} ${l.times} ${l.receiver} ${l.text}`),
      ]);
      expect(said.toSorted(), `${story}${texts.join('\n')}`).toEqual(got.toSorted());
    });
    await fc.assert(property, { numRuns: thorough(30, 1) });
  });
});
