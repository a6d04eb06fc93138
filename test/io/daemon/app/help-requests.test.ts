/** The leader closes a request for help only if the history shows that its incident has ended since the request. */

import { expect, test } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import { HelpRequests } from '../../../../src/io/daemon/app/history/help-requests.ts';
import { fingerprintOf, MINUTE, onCall } from '../../../projections/on-call/scenario.ts';
import { Scenario } from '../../../support/scenario.ts';

const DOWN = { alertname: 'Down' };

/** `answer` gives the status and the body with which the history answers. */
function asked(answer: (now: number) => readonly [number, object]) {
  const scenario = new Scenario({ config: onCall() }).push(DOWN).at('1:00');
  const now = () => scenario.now;
  const labels = ['alertname', 'TocsinPage', 'id', '1'];
  labels.push('incident', incidentAddress(now(), fingerprintOf(DOWN)), 'to', 'ben');
  scenario.append({ kind: 'page', labels, to: 'ben', summary: 'help', author: 'ana' });
  const askedAt = now();
  const counts = { questions: 0, closes: 0, elapsedMs: 0 };
  const requests = new HelpRequests({
    node: {
      isServing: () => true,
      view: () => scenario,
      time: () => ({ offsetMs: 0 }),
      status: () => ({ name: 'n1' }),
      async propose(commands) {
        counts.closes++;
        scenario.append(...commands);
      },
    },
    history: {
      async ask() {
        counts.questions++;
        const [status, body] = answer(askedAt);
        return { ok: true, status, body: Response.json(body).body };
      },
    },
    clock: { monotonicMs: () => counts.elapsedMs },
  });
  const lookFor = async (minutes: number) => {
    for (
      const end = counts.elapsedMs + minutes * MINUTE;
      counts.elapsedMs < end;
      counts.elapsedMs += 1_000
    )
      await requests.look();
    return counts;
  };
  return { lookFor };
}

const ended = (ending: string, at: number) =>
  [200, { firing: [], alerts: [], ending, endedAt: new Date(at).toISOString() }] as const;

test.for([
  ['has recovered', 1, (at) => ended('resolved', at + 1)],
  ['was closed', 1, (at) => ended('closed', at + 1)],
  ['had recovered before the request', 0, (at) => ended('resolved', at - 1)],
  ['has expired', 0, (at) => ended('expired', at + 1)],
  ['has ended in a way that this build does not know', 0, (at) => ended('other', at + 1)],
  ['is not in the history', 0, () => [404, { code: 'incident-unknown' }]],
])('if the incident %s, the number of closes is %i', async ([, closes, answer]) => {
  const counts = await asked(answer).lookFor(60);

  expect(counts.closes).toBe(closes);
  expect(counts.questions).toBeLessThan(25);
});

test('the history is asked only once while an alert of the incident fires', async () => {
  const firing = { firing: [fingerprintOf(DOWN)], alerts: [], ending: null, endedAt: null };

  expect(await asked(() => [200, firing]).lookFor(60)).toMatchObject({ closes: 0, questions: 1 });
});
