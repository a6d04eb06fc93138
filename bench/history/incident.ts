/** Measures the processor time of opening an incident, beside the page of one of its alerts on the same node. */

import { fingerprint as fingerprintOf, labelsFrom } from '../../src/commands/labels.ts';
import { incidentAddress } from '../../src/io/base/lib/text/incident-id.ts';
import { DAY_MS } from '../../src/io/base/lib/time/durations.ts';
import { timeText } from '../../src/io/base/lib/time/time-text.ts';
import type { Installation } from '../../src/io/tools/sample/installation.ts';
import type { Firing } from '../../src/io/tools/sample/story/ledger.ts';
import { copyInstallation } from '../aged/cache.ts';
import { inScratch } from '../cluster/process.ts';
import { routeCostOf } from './costs.ts';
import { untilIdle, withNode, type RunningNode } from './running-node.ts';

const OLD_DAYS = 300;
/** The page of an alert asks for this many days on which the alert occurs. */
const STORY_DAYS = 14;
const STORM_ALERTS = 10_000;
const ALERTS_PER_PUSH = 1_000;

/** The processor seconds of both requests. NaN stands for a wrong answer. */
export interface IncidentCost {
  readonly what: string;
  readonly incident: number;
  readonly alert: number;
}

type Member = Pick<Firing, 'fingerprint' | 'firedAt'>;

export function incidentCostsOf(
  cached: Installation,
  rounds: number,
): Promise<readonly IncidentCost[]> {
  return inScratch(async (folder) => {
    const copy = await copyInstallation(cached, `${folder}/aged`);
    const { endsAt, incidents, storm } = copy.ledger;
    const distance = ({ firedAt }: Firing): number =>
      Math.abs(endsAt - OLD_DAYS * DAY_MS - firedAt);
    const old = incidents.reduce((a, b) => (distance(b) < distance(a) ? b : a));
    return withNode(copy, async (node) => {
      const measure = async (
        what: string,
        { fingerprint, firedAt }: Member,
        shows: string,
      ): Promise<IncidentCost> => {
        const seconds = async (path: string, shown: string): Promise<number> =>
          (await routeCostOf(node, { what, path, target: 0, shows: [shown] }, rounds)).seconds;
        const story = `history/explain?alert=${fingerprint}&days=${STORY_DAYS}&quick=true`;
        return {
          what,
          alert: await seconds(story, fingerprint),
          incident: await seconds(
            `history/incidents/${incidentAddress(firedAt, fingerprint)}`,
            shows,
          ),
        };
      };
      // The first query starts the history thread.
      await (await fetch(`${node.url}/tocsin/v1/history/timeline?from=-1s`)).text();
      const days = Math.round((endsAt - old.firedAt) / DAY_MS);
      return [
        await measure(`${days} days ago`, old, old.fingerprint),
        await measure(
          "one team's part of the storm",
          storm.firings[0] as Firing,
          'core switch is down',
        ),
        await measure(
          `${STORM_ALERTS} firings`,
          await playStorm(node),
          `"firingCount":${STORM_ALERTS},`,
        ),
      ];
    });
  });
}

/** Lets many alerts of one group fire and resolve. Returns one of these alerts, once the node is idle again. */
async function playStorm({ child, url }: RunningNode): Promise<Member> {
  const labelsOf = (i: number) => ({
    alertname: 'RackDown',
    severity: 'critical',
    team: 'search',
    instance: `host-${i}`,
  });
  const push = async (times: object): Promise<void> => {
    for (let first = 0; first < STORM_ALERTS; first += ALERTS_PER_PUSH) {
      const alerts = Array.from({ length: ALERTS_PER_PUSH }, (_, i) => ({
        labels: labelsOf(first + i),
        ...times,
      }));
      const headers = { 'content-type': 'application/json' };
      const answer = await fetch(`${url}/api/v2/alerts`, {
        method: 'POST',
        headers,
        body: JSON.stringify(alerts),
      });
      if (!answer.ok) throw new Error(`the push has failed: ${await answer.text()}`);
    }
  };
  await push({});
  const firedAt = Date.now();
  await untilIdle(child);
  await push({ endsAt: timeText(Date.now()) });
  await untilIdle(child);
  return { fingerprint: fingerprintOf(labelsFrom(Object.entries(labelsOf(0)))), firedAt };
}
