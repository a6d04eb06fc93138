/**
 * A leader is stopped while it sends, and continues after its successor has sent. The dangerous time is that of one
 * round of heartbeats, which random faults nearly never hit; here every second step stops it half a millisecond later.
 */

import { config, route } from '../../support/scenario-config.ts';
import { alert, threeMembers } from './cluster-by-hand.ts';

const STEP_MS = 0.5;
/** In odd steps: after so long the commit of the attempt confirms nothing, and the leader asks the quorum. */
const CONNECT_MS = 60;
const STOPPED_MS = 8_000;

/** What is wrong with the notifications, or null. */
export async function problemOfStop(step: number): Promise<string | null> {
  const model = config({ route: route({ wait: '0s' }) });
  const connectMs = (step % 2) * CONNECT_MS;
  const far = { answer: () => ({ status: 200 }), connectMs: () => connectMs };
  const { cluster, hosts } = await threeMembers({ seed: 1, config: model, receivers: far });
  const [{ clock, nodeId, process }, ...others] = hosts;
  const { network, receivers, time } = cluster;
  if (process === null) throw new Error('the leader has ended');
  await time.until(process.node.propose([alert('Down')]));
  await time.run(connectMs + Math.ceil(step / 2) * STEP_MS);
  // Neither its monotonic clock nor a frame of its successor shows it that time has passed.
  clock.suspend(STOPPED_MS);
  await time.run(10);
  network.partition(
    [nodeId],
    others.map((host) => host.nodeId),
  );
  await time.run(STOPPED_MS - 11);
  network.heal();
  await time.run(1_000);
  const [first, ...again] = receivers.notifications;
  if (first === undefined) return 'the alert is not notified';
  return again.every(({ uncertain }) => uncertain) ? null : 'a duplicate is not marked';
}
