/**
 * Turns the findings of one reporter into `troubles` commands. The state says which alerts fire, so a new process or a new
 * leader goes on where the last one stopped, and repeats nothing.
 */

import { oneLine } from '#base/lib/text/message-words.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import {
  TROUBLE_ALERT_NAME,
  TROUBLES_MAX,
  type ReportedTrouble,
  type ReportTroubles,
} from '#commands/cluster/troubles.ts';
import type { Config } from '#commands/config/config.ts';
import {
  annotationsFrom,
  fingerprint,
  labelPairs,
  labelsFrom,
  sameLabels,
  type Labels,
} from '#commands/labels.ts';
import { listenedMs } from '#fold/sources/troubles/heard-sources.ts';
import type { Alert, State } from '#state/state.ts';
import { entries, existing, get } from '#state/store/table.ts';
import type { TroubleRow } from '#state/tables/troubles.ts';
import type { Finding } from './finding.ts';

/** Whoever repairs a mistake within this time hears nothing of it. */
const WAIT_MS = 5 * MINUTE_MS;
/** A reporter that has just started ends no alert for this long, because it may not have met the trouble again yet. */
const SETTLE_MS = 3 * MINUTE_MS;
/** A change of the texts alone is reported at most this often. */
const TEXTS_EVERY_MS = 5 * MINUTE_MS;
const TEXT_LENGTH_MAX = 1_024;
/**
 * A trouble inherits only the labels that say where its source is. A silence for such a label covers all alerts of that source.
 * A silence for any other label may be meant for the Watchdog alone, and must not mute the Watchdog's loss.
 */
const INHERITED_LABELS = new Set(['cluster', 'datacenter', 'env', 'environment', 'region']);
/** All troubles of a reporter must fit into one log entry. */
const INHERITED_LABEL_LENGTH_MAX = 256;

/** A shard adds its name. Otherwise the troubles of all shards would be one alert on the notifying cluster. */
export function troubleLabels(
  { kind, labels = [], subject = kind }: Pick<Finding, 'kind' | 'labels' | 'subject'>,
  isCritical = false,
  shard?: Config['shard'],
): Labels {
  const severity = isCritical ? 'critical' : 'warning';
  const pairs = { alertname: TROUBLE_ALERT_NAME, kind, severity, subject: subject.toWellFormed() };
  const places = [...labelPairs(labels)].filter(
    ([name, value]) =>
      INHERITED_LABELS.has(name) && name.length + value.length <= INHERITED_LABEL_LENGTH_MAX,
  );
  const inherited = Object.fromEntries(places);
  return labelsFrom(
    Object.entries({ ...inherited, ...pairs, ...(shard && { shard: shard.name }) }),
  );
}

export function troubleRows({ troubles }: State): readonly (readonly [string, TroubleRow])[] {
  // oxlint-disable-next-line walks/interruptible -- at most TROUBLES_MAX rows for each member
  return [...entries(troubles)];
}

/** Whether an edit, and not a recovery, has ended the finding of an alert. */
type EndsByEdit = (state: State, alert: Alert) => boolean;

export class TroubleReports {
  readonly #reporter: string;
  readonly #endsByEdit: EndsByEdit;
  /** Since when each present finding has lasted, by the fingerprint of its alert. */
  #since = new Map<string, number>();
  #startedAt: number | undefined;
  #reportedAt = -Infinity;

  constructor(reporter: string, endsByEdit: EndsByEdit = () => false) {
    this.#reporter = reporter;
    this.#endsByEdit = endsByEdit;
  }

  /** Returns the command to append at log time `now`, or null if the state agrees with the findings. */
  next(
    state: State,
    now: number,
    findings: readonly Finding[],
    { checks = [], lastResorts = [] }: Partial<ReportTroubles> = {},
  ): ReportTroubles | null {
    const reporter = this.#reporter;
    const raised = new Map(
      troubleRows(state).filter(([, row]) => row.reporters.includes(reporter)),
    );
    const isSettling = now - (this.#startedAt ??= now) < SETTLE_MS;
    const wanted = this.#dueTroubles(state, now, findings);
    const ended = [...raised].filter(([key]) => !wanted.has(key));
    const recovered = ended.filter(
      ([key]) => !this.#endsByEdit(state, existing(state.alerts, key)),
    );
    const isByEdit = !isSettling && recovered.length < ended.length;
    // All troubles that one command ends have the same cause, so recoveries wait for the next command.
    const kept = isSettling ? ended : isByEdit ? recovered : [];
    for (const [key, { reporters: _reporters, ...trouble }] of kept) wanted.set(key, trouble);
    const listed = [...wanted].slice(0, TROUBLES_MAX);
    const hasSameAlerts = listed.length === raised.size && listed.every(([key]) => raised.has(key));
    const hasNewTexts = listed.some(([key, { annotations }]) => {
      const row = raised.get(key);
      return row?.reporters[0] === reporter && !sameLabels(row.annotations, annotations);
    });
    const areTextsDue = hasNewTexts && now - this.#reportedAt >= TEXTS_EVERY_MS;
    if (hasSameAlerts && lastResorts.length + checks.length === 0 && !areTextsDue) return null;
    this.#reportedAt = now;
    const troubles = listed.map(([, each]) => each);
    const cause = isByEdit && { endCause: 'check changed' as const };
    return {
      kind: 'troubles',
      reporter,
      troubles,
      lastResorts,
      ...cause,
      ...(checks.length > 0 && { checks }),
    };
  }

  /** Returns the findings that fire or have lasted long enough, the critical findings first. */
  #dueTroubles(
    state: State,
    now: number,
    findings: readonly Finding[],
  ): Map<string, ReportedTrouble> {
    const since = new Map<string, number>();
    const due = new Map<string, ReportedTrouble>();
    const rank = ({ isCritical }: Finding): number => (isCritical === true ? 0 : 1);
    for (const finding of findings.toSorted((a, b) => rank(a) - rank(b))) {
      const { isCovered = false, isCritical = false, waitMs = WAIT_MS } = finding;
      // The warning about a trouble that has become critical goes on, because its end would read as a recovery.
      for (const severity of new Set([isCritical, false])) {
        const labels = troubleLabels(finding, severity, state.config?.command.config.shard);
        const key = fingerprint(labels);
        if (!isCovered && severity === isCritical) since.set(key, this.#since.get(key) ?? now);
        const beganAt = since.get(key);
        const isDue = beganAt !== undefined && listenedMs(state.facts, beganAt, now) >= waitMs;
        if ((isDue || get(state.troubles, key) !== undefined) && !due.has(key))
          due.set(key, reportOf(labels, finding));
      }
    }
    this.#since = since;
    return due;
  }
}

function reportOf(
  labels: Labels,
  { consequence, expires, problem, remedy }: Finding,
): ReportedTrouble {
  const texts = Object.entries({ summary: problem, description: `${consequence} ${remedy}` });
  const annotations = annotationsFrom(
    texts.map(([name, text]) => [name, oneLine(text, TEXT_LENGTH_MAX).toWellFormed()]),
  );
  return { labels, annotations, ...(expires === true && { expires }) };
}
