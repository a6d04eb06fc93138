/** Writes a test as YAML, formatted for people to edit. */

import { Document, isMap, isScalar, isSeq, type Node } from 'yaml';
import { durationText } from '#base/lib/time/durations.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import { matcherLine } from './matchers-text.ts';
import type {
  ExpectedNotification,
  ExpectedWithholding,
  UserAction,
  PipelineTest,
  TestAlert,
  TestOverride,
  TestPing,
  TestPoint,
  TestReceiver,
  TestRequest,
} from './pipeline-test.ts';
import { samplesText } from './series-notation.ts';
import { ALWAYS, timeRangeText } from './test-times.ts';

/** Returns the text of a test file. Each of `remarks` becomes a comment line at the top. */
export function testText(
  test: PipelineTest,
  { config, remarks }: { readonly config: string; readonly remarks: readonly string[] },
): string {
  const { alerts, endMs, expect, intervalMs, name, people, receivers, series, startAt } = test;
  const written = {
    name,
    start: new Date(startAt).toISOString().replace('.000Z', 'Z'),
    interval: durationText(intervalMs),
    end: durationText(endMs),
    ...(!test.hasBundles && { bundle: false }),
    ...some(
      'series',
      Object.fromEntries(series.map((each) => [each.name, samplesText(each.samples)])),
    ),
    ...some('points', test.points.map(pointOf)),
    ...some('alerts', alerts.map(alertOf)),
    ...some('pings', test.pings.map(pingOf)),
    ...some('intakes', test.intakes.flatMap(eventsOf)),
    ...some('people', people.map(actionOf)),
    ...some('overrides', test.overrides.filter(({ away }) => away === undefined).map(overrideOf)),
    ...some('absences', test.overrides.filter(({ away }) => away !== undefined).map(overrideOf)),
    ...some('receivers', Object.fromEntries(receivers.map(receiverOf))),
    expect: {
      ...some('pages', expect.pages.map(notificationOf)),
      ...some('none', expect.none.map(notificationOf)),
      ...some('withheld', expect.withheld.map(withheldOf)),
    },
  };
  const document = new Document({ config, tests: [written] });
  document.commentBefore = remarks.map((remark) => ` ${remark}`).join('\n');
  const [first] = listIn(document.contents, 'tests');
  for (const key of ['points', 'alerts', 'pings', 'intakes', 'people', 'overrides', 'absences'])
    onOneLine(listIn(first, key));
  for (const key of ['pages', 'none', 'withheld']) onOneLine(listIn(valueIn(first, 'expect'), key));
  const failing = valueIn(first, 'receivers');
  if (isMap(failing)) onOneLine(failing.items.map(({ value }) => value));
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** Returns an object with the one field `name`, or an empty object if `value` is empty. */
function some(name: string, value: object): Readonly<Record<string, object>> {
  return Object.keys(value).length === 0 ? {} : { [name]: value };
}

function pointOf({ atMs, replaces, series, timeMs, value }: TestPoint): object {
  const time = `${timeMs < 0 ? '-' : ''}${durationText(Math.abs(timeMs))}`;
  return {
    series,
    at: durationText(atMs),
    time,
    values: String(value),
    ...(replaces && { replaces }),
  };
}

function alertOf({ annotations, atMs, forMs, labels }: TestAlert): object {
  return {
    at: durationText(atMs),
    ...(forMs === null ? {} : { for: durationText(forMs) }),
    labels: objectOf(labels),
    ...some('annotations', objectOf(annotations)),
  };
}

function pingOf({ atMs, ping: { exitStatus, heartbeat, runId, signal } }: TestPing): object {
  const at = durationText(atMs);
  return {
    heartbeat,
    at,
    ...(signal !== 'success' && { signal: exitStatus ?? signal }),
    ...(runId !== undefined && { rid: runId }),
  };
}

function eventsOf({ atMs, request: { events, intake } }: TestRequest): readonly object[] {
  const at = durationText(atMs);
  return events.map(({ action, id, labels }) => ({
    intake,
    at,
    action,
    id,
    ...some('labels', objectOf(labels)),
  }));
}

function objectOf(labels: Labels): object {
  return Object.fromEntries(labelPairs(labels));
}

function actionOf(action: UserAction): object {
  const at = durationText(action.atMs);
  const done = { at, [action.kind]: matcherLine(action.matchers) };
  if (!('by' in action)) return done;
  const { by, forMs, take, to } = action;
  const span = forMs === null ? {} : { for: durationText(forMs) };
  return { ...done, ...span, ...(take && { take }), ...(to && { to }), by };
}

function overrideOf({
  atMs,
  away,
  cancelledMs,
  createdMs,
  forMs,
  people,
  schedule,
}: TestOverride): object {
  const who = people.length === 1 ? { person: people[0] } : { people };
  return {
    ...(away === undefined ? { schedule, ...who } : { person: away, cover: people[0] }),
    at: durationText(atMs),
    ...(forMs === null ? {} : { for: durationText(forMs) }),
    ...(createdMs === 0 ? {} : { created: durationText(createdMs) }),
    ...(cancelledMs === null ? {} : { cancelled: durationText(cancelledMs) }),
  };
}

function receiverOf({ down, latencyMs, name }: TestReceiver): readonly [string, object] {
  const latency = latencyMs === 0 ? {} : { latency: durationText(latencyMs) };
  return [name, { ...some('down', down.map(timeRangeText)), ...latency }];
}

function notificationOf({ at, firing, reason, resolved, to }: ExpectedNotification): object {
  return {
    ...(to === null ? {} : { to }),
    ...(at === ALWAYS ? {} : { at: timeRangeText(at) }),
    ...(reason === null ? {} : { reason }),
    ...(firing === null ? {} : { firing: firing.map(({ text }) => text) }),
    ...(resolved === null ? {} : { resolved: resolved.map(({ text }) => text) }),
  };
}

function withheldOf({ alerts, at, by, to }: ExpectedWithholding): object {
  return {
    ...(to === null ? {} : { to }),
    ...(by === null ? {} : { by }),
    ...(at === ALWAYS ? {} : { at: timeRangeText(at) }),
    ...(alerts === null ? {} : { alerts: alerts.map(({ text }) => text) }),
  };
}

function valueIn(node: unknown, key: string): unknown {
  if (!isMap(node)) return undefined;
  return node.items.find((pair) => isScalar(pair.key) && pair.key.value === key)?.value;
}

function listIn(node: unknown, key: string): readonly unknown[] {
  const value = valueIn(node, key);
  return isSeq(value) ? value.items : [];
}

function onOneLine(nodes: readonly unknown[]): void {
  for (const node of nodes as readonly Node[]) if (isMap(node)) node.flow = true;
}
