/** Finds out, before any what-if runs, what the name in `tocsin tune --check NAME` stands for. */

import { nearestName } from '#base/lib/text/edit-distance.ts';
import type { Config } from '#commands/config/config.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { indexRules } from '#fold/sources/prometheus/definitions.ts';
import type { AlertingState } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import { allChecks } from '#views/conditions/check-of-alert.ts';
import type { Span } from '../messages/message.ts';
import { sectionsOf } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import { snapshotTables } from '../reader/state-at.ts';
import type { Recording } from '../recording/recording.ts';
import { ChangeRefused } from './changes.ts';

export interface TunedName {
  /** Whether only a client, such as Prometheus, raises alerts of this name. */
  readonly isPushed: boolean;
  /** A configuration near the end of the range, if one is at hand. It suggests whether the name is a Prometheus rule. */
  readonly likelyConfig: Config | undefined;
}

/** The most names that are collected for a hint. */
const NAMES_MAX = 10_000;

/** Returns the checks, heartbeats and intakes of a configuration. */
export function alertSourcesIn(config: Config): readonly { readonly name: string }[] {
  return [...allChecks(config), ...(config.heartbeats ?? []), ...(config.intakes ?? [])];
}

/**
 * Looks for the name in the latest snapshot, and then in the journal of the range, which is in log time. Throws
 * `ChangeRefused` if the range is known and has nothing of this name.
 */
export async function findTunedName(
  recording: Recording,
  name: string,
  { from, to }: Span,
): Promise<TunedName> {
  const manifest = recording.manifests.findLast(({ at }) => at <= to) ?? null;
  const latest = (await snapshotTables(recording, manifest, ['config']))?.config?.command.config;
  if (namesIn(latest).includes(name)) return { isPushed: false, likelyConfig: latest };
  const names = new Set<string>();
  let likelyConfig: Config | undefined;
  let isPushed = false;
  const onName = (other: string): void => {
    if (names.size < NAMES_MAX) names.add(other);
  };
  const onPush = (labels: Labels): void => {
    onName(labelValue(labels, 'alertname'));
    isPushed ||= labelValue(labels, 'alertname') === name;
  };
  const onConfig = (state: AlertingState | null): void => {
    const config = state?.config?.command.config;
    const own = namesIn(config);
    for (const other of own) onName(other);
    if (own.includes(name)) likelyConfig = config;
  };
  const pointAt = (at: number) => (Number.isFinite(at) ? ({ kind: 'time', at } as const) : null);
  const reader = new HistoryReader(recording, {
    range: { from: pointAt(from), to: pointAt(to) },
    tables: ['config'],
    startTables: ['alerts'],
    sections: sectionsOf(['firing', 'config', 'definition']),
    alertFilter: null,
    onProgress: () => undefined,
    onStart: ({ state }) => {
      onConfig(state);
      // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
      for (const [, { labels, origin }] of entries(state.alerts))
        if (origin === null) onPush(labels);
    },
  });
  await reader.read((event) => {
    if (event.what === 'config' || event.what === 'definition') onConfig(reader.state);
    if (event.what === 'firing' && event.check === null) onPush(event.labels);
  });
  if (likelyConfig !== undefined) return { isPushed: false, likelyConfig };
  // If nothing of the range is known, the what-if says so.
  if (isPushed || reader.state === null) return { isPushed, likelyConfig: latest };
  const near = nearestName(name, [...names]);
  const hint =
    near === null
      ? 'tocsin noise lists the alerts that have fired'
      : `did you mean ${JSON.stringify(near)}?`;
  throw new ChangeRefused(
    `there is no check ${name}, and no alert of that name was pushed in the range (hint: ${hint})`,
  );
}

function namesIn(config: Config | undefined): readonly string[] {
  if (config === undefined) return [];
  const rules = Array.from(indexRules(config).rules.values(), ({ rule }) => rule);
  return [...alertSourcesIn(config), ...rules].map(({ name }) => name);
}
