/**
 * Reads the section `delivery_failures`, which raises an alert when any integration keeps failing or has an obstacle.
 *
 * The section becomes an ordinary check and, if it names a receiver, an ordinary route. So grouping, silences, repeats
 * and resolutions work as for other alerts. The fold generates the readings for that check.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { duration, fields, maybe, name, text } from '#base/schema/fields.ts';
import { isFields, Scalar } from '#base/schema/tree.ts';
import type { Check, Config } from '#commands/config/config.ts';
import { annotationsFrom, labelsFrom } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { isForward } from '#fold/alerting/notifications/forwards.ts';
import { FAILURES_ALERT_NAME, FAILURES_SERIES } from '#state/tables/failures.ts';
import type { Reader } from '../reader.ts';
import type { Names } from './names.ts';

const SECTION = 'delivery_failures';
const AFTER_MS = 5 * MINUTE_MS;

/** A template for the key of the integration, such as `ana/twilio[0]`. */
const CHANNEL = '{{ $labels.series | reReplaceAll "^[^=]*=" "" }}';
const DESCRIPTION =
  'The last attempt failed, or the channel refuses messages, as after STOP. `tocsin status` and the web interface ' +
  'say why. A message or a test that gets through ends this alert.';

export const deliveryFailuresFields = maybe(
  fields({
    receiver: maybe(name(LIMITS.name)),
    after: maybe(duration),
    severity: maybe(text(LIMITS.labelValue)),
  }),
);

/**
 * Returns the configuration with the section's check and route added. Returns it unchanged if the file has no such
 * section.
 */
export function withDeliveryFailures(reader: Reader, config: Config, names: Names): Config {
  const given = reader.read(deliveryFailuresFields, reader.sections[SECTION], [SECTION]);
  if (given === undefined) return config;
  const { after = AFTER_MS, receiver, severity } = given;
  const taken = positionOfNamesake(reader);
  if (taken >= 0) {
    const hint = `it is the alert of ${SECTION}: give the check another name`;
    reader.problem(['checks', taken, 'name'], `the name ${FAILURES_ALERT_NAME} is taken`, hint);
  }
  const checks = [...config.checks, checkFor(after, severity)];
  // Without a route of its own, the alert takes the routes and subscriptions that match it.
  if (receiver === undefined) return { ...config, checks };
  names.require(['receivers'], receiver, [SECTION, 'receiver']);
  const integrations = config.receivers.find((each) => each.name === receiver)?.integrations ?? [];
  if (integrations.length > 0 && integrations.every(isForward)) {
    const message = `"${receiver}" only forwards, so it cannot report that its own target is down`;
    reader.warning([SECTION, 'receiver'], message, 'name a receiver that notifies directly');
  }
  const { route } = config;
  // The section says who is notified, so do not inherit the escalation policy of the root route.
  const { escalation: _policy, ...inherited } = route;
  const own = {
    ...inherited,
    receiver,
    matchers: [{ name: 'alertname', op: '=', value: FAILURES_ALERT_NAME }] as const,
    groupBy: ['series'],
    groupByAll: false,
    groupWaitMs: 0,
    routes: [],
  };
  return {
    ...config,
    checks,
    // The section's route comes first, so that no route of the file takes the alert away from its receiver.
    route: { ...route, routes: [own, ...route.routes] },
  };
}

/**
 * Returns the index of the check in the file that has the reserved name, or -1. The model cannot give that index,
 * because it keeps plain checks and expression checks in separate lists.
 */
function positionOfNamesake({ sections }: Reader): number {
  const checks = sections['checks'];
  if (!Array.isArray(checks)) return -1;
  return checks.findIndex((check) => {
    const given = isFields(check) ? check['name'] : null;
    return given instanceof Scalar && given.text === FAILURES_ALERT_NAME;
  });
}

function checkFor(forMs: number, severity: string | undefined): Check {
  const bounds = { low: 0, high: 0, recoverLow: 0, recoverHigh: 0, missingMs: 0 };
  return {
    name: FAILURES_ALERT_NAME,
    series: `${FAILURES_SERIES};integration=*`,
    condition: { kind: 'above', ...bounds },
    forMs,
    labels: labelsFrom([
      ['alertname', FAILURES_ALERT_NAME],
      ...(severity === undefined ? [] : [['severity', severity] as const]),
    ]),
    annotations: annotationsFrom([
      ['summary', `Tocsin could not reach ${CHANNEL}`],
      ['description', DESCRIPTION],
    ]),
  };
}
