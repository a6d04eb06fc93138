/** A month of ordinary events wakes nobody. The short form has the events of four days, within five hours. */

import { expect, test } from 'vitest';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { OrdinaryDays } from './ordinary-days.ts';
import { DAY, HOUR, lines, MINUTE, type Message } from './watch.ts';

const [DAYS_OF_EVENTS, DURATION_MS] = thorough([30, 30 * DAY], [4, 5 * HOUR]);

const pagesIn = (messages: readonly Message[]) => lines(messages.filter(({ isLoud }) => isLoud));

/** Counts the messages by their titles, such as `[FIRING] TocsinTrouble on refused-sender`. */
function summaryOf(messages: readonly Message[]): string {
  const titleOf = ({ text }: Message) => text.replace(/ \(.*|\n.*/s, '').replaceAll(/:?\d+/g, '');
  const titles = messages.map(titleOf);
  return [...new Set(titles)]
    .map((title) => `\n  ${titles.filter((each) => each === title).length} ${title}`)
    .join('');
}

test(`a quiet month wakes nobody, but each real loss after it does (seed ${SEED})`, async () => {
  const days = await OrdinaryDays.start(SEED);
  days.plan(DAYS_OF_EVENTS, DURATION_MS);
  const messages = await days.pass(DURATION_MS + HOUR);
  expect(pagesIn(messages)).toEqual([]);
  expect([...days.counts.keys()].toSorted()).toEqual(days.kindsOfEvents.toSorted());
  const ofTroubles = messages.filter(({ text }) => text.includes('TocsinTrouble'));
  console.log(
    `The events of ${DAYS_OF_EVENTS} days caused ${ofTroubles.length} quiet messages about troubles:${summaryOf(ofTroubles)}`,
  );

  // The same cluster must still page. Otherwise the month would pass with troubles turned off.
  for (const [source, subject] of [
    ['prometheus eu', 'Watchdog{cluster="eu"'],
    ['graphite', 'monitor graphite'],
    ['relay', 'carbon'],
  ] as const) {
    days.lost.add(source);
    expect(pagesIn(await days.pass(20 * MINUTE))).toEqual([
      expect.stringContaining(`TocsinTrouble on ${subject}`),
    ]);
    days.lost.delete(source);
    expect(pagesIn(await days.pass(10 * MINUTE))).toEqual([]);
  }
  // Unlike a stranger's request, this request comes from a private network.
  await days.requestsWithoutToken('/api/v2/alerts', { 'user-agent': 'Prometheus/2.45.0' });
  await days.pass(5 * MINUTE);
  await days.requestsWithoutToken('/api/v2/alerts', { 'user-agent': 'Prometheus/2.45.0' });
  expect(pagesIn(await days.pass(10 * MINUTE))).toEqual([
    expect.stringContaining('TocsinTrouble on refused-sender'),
  ]);
});
