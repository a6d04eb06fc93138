/**
 * Plays two incidents on the last days of the sample, which show what the page of an incident can do. They use none of the
 * stage's random numbers, so they do not change the other incidents.
 */

import { INCIDENT_LABEL, incidentAddress } from '#base/lib/text/incident-id.ts';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { actorOf } from '#commands/actor.ts';
import { labelsFrom } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { acknowledge, ANY_INDEX } from './incidents.ts';
import { observe, PushedAlerts } from './senders.ts';
import type { Script, Stage } from './stage.ts';

const STORM_HOSTS = 60;
const FLAPPING_QUEUE = 'queues.payments.queue-3.depth';
const READING_INTERVAL_MS = 30 * SECOND_MS;
/** The depths of the queue in one flap of nine minutes. The threshold of its check is always between 400 and 900. */
const FLAP = [
  290, 380, 930, 1_040, 1_110, 1_190, 1_230, 1_160, 1_210, 1_090, 970, 390, 310, 240, 180, 150, 170,
  220,
];
const FLAPS = 5;
/** The number of healthy readings before and after the flaps, which a graph shows too. */
const CALM_READINGS = 60;

export function startShowcase(stage: Stage): void {
  stage.start(hostStorm(stage), stage.spanMs - 28 * HOUR_MS);
  // The flaps lie between two of the hourly readings of all queues.
  stage.start(flappingQueue(stage), stage.spanMs - 20 * HOUR_MS - 25 * MINUTE_MS);
}

/** Sixty hosts fail at once. The person who is paged asks another team for help, and notes the cause. */
function* hostStorm(stage: Stage): Script {
  const common = { alertname: 'HostDown', severity: 'critical', team: 'search' };
  const hosts = Array.from({ length: STORM_HOSTS }, (_, i) => ({
    ...common,
    instance: `index-${i + 1}`,
  }));
  const firing = stage.watch('push', { instance: 'index-1' });
  const alerts = new PushedAlerts(stage, hosts);
  yield 2 * MINUTE_MS;
  acknowledge(stage, firing, '', alerts.fingerprints);
  const author = firing.acknowledged?.by ?? '';
  const actor = actorOf('user', author);
  yield 3 * MINUTE_MS;
  const to = 'platform-primary';
  const incident = incidentAddress(firing.firedAt, firing.fingerprint);
  const labels = { alertname: PAGE_ALERT_NAME, id: '5d1c7e90a3b2', to, [INCIDENT_LABEL]: incident };
  const page = stage.watch('push', labels);
  const summary = `HostDown on ${STORM_HOSTS} hosts, all in rack 7. Is it the switch?`;
  stage.send({
    kind: 'page',
    labels: labelsFrom(Object.entries(labels)),
    to,
    summary,
    author,
    actor,
  });
  yield 2 * MINUTE_MS;
  acknowledge(stage, page, '');
  yield 7 * MINUTE_MS;
  const text = 'The switch of rack 7 lost its uplink in a firmware update. Platform rolls it back';
  stage.send({ kind: 'note', alerts: alerts.fingerprints, before: ANY_INDEX, text, author, actor });
  yield 5 * MINUTE_MS;
  alerts.resolve();
  yield 2 * MINUTE_MS;
  stage.send({ kind: 'closePage', fingerprint: page.fingerprint, actor, closedBy: author });
  for (const each of [firing, page]) stage.watched.delete(each);
}

/** A queue fills and drains several times. The person on call acknowledges its third page. */
function* flappingQueue(stage: Stage): Script {
  const firing = stage.watch('check', { series: FLAPPING_QUEUE });
  const calm = Array.from({ length: CALM_READINGS }, (_, i) => 160 + ((i * 37) % 70));
  const flaps = Array.from({ length: FLAPS }, (_, flap) =>
    FLAP.map((depth) => depth + (depth > 900 ? (flap * 70) % 160 : 0)),
  );
  const answeredAfter = calm.length + 2 * FLAP.length + 10;
  for (const [i, depth] of [...calm, ...flaps.flat(), ...calm].entries()) {
    if (i === answeredAfter)
      acknowledge(stage, firing, 'The settlement job fills the queue every nine minutes');
    observe(stage, [FLAPPING_QUEUE], Float64Array.of(depth));
    yield READING_INTERVAL_MS;
  }
  stage.watched.delete(firing);
}
