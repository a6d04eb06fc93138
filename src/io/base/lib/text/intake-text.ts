/**
 * Says what is wrong according to the alert of an intake. The name of such an alert is usually only the name of its
 * tool, and its id is often a hash. So the sender's summary takes the place of the name.
 */

import { hasBorrowedName, INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { hostInDescription } from '#fold/alerting/alerts/machines.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { KeyValues } from '../../template/data.ts';
import { isOfIntake, placeLabels, placeText } from './alert-places.ts';
import { groupInWords } from './alertmanager-group.ts';
import { oneLine } from './message-words.ts';
import { withoutStatusTag } from './status-tag.ts';

/** A headline has at most this many characters of the summary, so that an SMS also holds the place and the link. */
const SUMMARY_MAX = 160;

/** Matches a text with a UUID or a long hexadecimal number, which tells a person nothing. */
const HASH = /[0-9a-f]{16}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}/i;
/** Matches the `intake_id` of an item of a list. It is the fingerprint of the key of the sender's group. */
const GROUP_HASH = /^[0-9a-f]{16}$/;

/** The annotations in which senders say where a problem is, the most exact first. */
const PLACE_ANNOTATIONS = ['host', 'hostname', 'instance', 'entity', 'source'];
/** Matches a text that senders give as the source of an alert, but that is no place: an address, or the name of a tool. */
const NO_PLACE = /^(?:https?:|arn:|(?:alertmanager|elastalert|grafana|kapacitor|zabbix)$)/i;
/** The recipes for Zabbix and Uptime Kuma set these labels for silences. They repeat the summary, and name no place. */
const SUMMARY_LABELS = ['problem', 'monitor'];
/** Matches the id of an EC2 instance. It looks like a hash, but people search for it. */
const EC2_INSTANCE = /^i-[0-9a-f]+$/;
/** These annotations are shown before the sender's other details. */
const FIRST_ANNOTATIONS = ['summary', 'description', 'source', 'url'];

/** Whether messages name an alert by its summary. An item of a list has a name of its own, and reads like a pushed alert. */
export function isNamedBySummary(labels: Labels): boolean {
  if (!isOfIntake(labels)) return false;
  return hasBorrowedName(labels) || !GROUP_HASH.test(labelValue(labels, INTAKE_ID_LABEL));
}

/** Returns the sender's id of an alert, or an empty string if the id is a hash. */
export function readableIdOf(labels: Labels): string {
  const id = labelValue(labels, INTAKE_ID_LABEL);
  return HASH.test(id) ? '' : oneLine(id);
}

/** Returns the severity that the firing alert of an intake had before its sender raised it, or null if it has not risen. */
export function severityBeforeRise({ alerts }: State, fingerprint: string): string | null {
  const alert = get(alerts, fingerprint);
  if (alert?.origin?.kind !== 'intake') return null;
  // The rename of an intake also replaces its alerts, but keeps their severity.
  const former = (alert.replaces ?? [])
    .map((key) => labelValue(get(alerts, key)?.labels ?? alert.labels, 'severity'))
    .find((severity) => severity !== labelValue(alert.labels, 'severity'));
  return former === undefined ? null : oneLine(former);
}

/** Returns the severity to which the sender has raised the replaced alert of an intake, or null if it has not risen. */
export function raisedSeverityOf({ alerts }: State, alert: Alert): string | null {
  if (alert.origin?.kind !== 'intake') return null;
  let newest = alert;
  // The alert of an intake has at most one successor, and successors form no cycle.
  for (let next: Alert | undefined = alert; next; next = get(alerts, next.replacedBy?.[0] ?? ''))
    newest = next;
  const severity = labelValue(newest.labels, 'severity');
  return severity === labelValue(alert.labels, 'severity') ? null : severity;
}

interface IntakeProblem {
  /** Words such as `Disk is full (zabbix, critical, db-1)`. */
  readonly headline: string;
  readonly text: string;
  readonly annotations: KeyValues;
}

/** Words the problem of an alert for which {@link isNamedBySummary} holds. `all` has its annotations. */
export function intakeProblem(labels: Labels, all: KeyValues): IntakeProblem {
  const { summary: written = '', ...details } = all;
  const summary = withoutStatusTag(written);
  const severity = oneLine(labelValue(labels, 'severity'));
  const group = summary === written ? null : groupInWords(written, all, severity);
  if (group !== null) return group;
  const name = labelValue(labels, 'alertname');
  const intake = labelValue(labels, INTAKE_LABEL);
  const shown = oneLine(summary || (all['description'] ?? ''), SUMMARY_MAX) || 'Alert';
  const tool = name === intake ? [intake] : [intake, name];
  const context = [...tool, severity, placeOf(labels, all, shown)].map((each) => oneLine(each));
  const rest: KeyValues =
    oneLine(summary, SUMMARY_MAX + 1).length > SUMMARY_MAX ? { ...details, summary } : details;
  const first = FIRST_ANNOTATIONS.map((each) => [each, rest[each] ?? ''] as const);
  return {
    headline: `${shown} (${context.filter((each) => each !== '').join(', ')})`,
    text: '',
    annotations: { ...Object.fromEntries(first.filter(([, text]) => text !== '')), ...rest },
  };
}

/** Returns the headline that messages have for an alert, or undefined if they do not name the alert by its summary. */
export function intakeHeadline(labels: Labels, annotations: KeyValues): string | undefined {
  return isNamedBySummary(labels) ? intakeProblem(labels, annotations).headline : undefined;
}

/** Whether a description begins like JSON. Some senders put their whole event there. */
export function isJson(description: string): boolean {
  return /^\s*(?:\{\s*"|\[\s*[{"])/.test(description);
}

/**
 * Returns a description for a message that has one line. It leaves out JSON, and each line whose value `headline` shows
 * already, such as Zabbix's `Host: db-1`.
 */
export function descriptionInOneLine(description: string, headline: string, max: number): string {
  if (isJson(description)) return '';
  const lines = description
    .slice(0, 4 * max)
    .split('\n')
    .map((line) => oneLine(line, max))
    .filter((line) => !headline.includes(line.replace(/^(?:Host|Problem name): /, '')));
  const ended = lines.map((line, i) =>
    i === lines.length - 1 || /[.!?:;,]$/.test(line) ? line : `${line};`,
  );
  return oneLine(ended.join(' '), max);
}

/** Returns where the problem is. It is empty if the sender does not say, or if `summary` has the place already. */
function placeOf(labels: Labels, annotations: KeyValues, summary: string): string {
  const intake = labelValue(labels, INTAKE_LABEL).toLowerCase();
  const names = placeLabels([labels]).filter((name) => !SUMMARY_LABELS.includes(name));
  const candidates = [
    placeText(labels, names),
    hostInDescription(annotations['description'] ?? ''),
    ...PLACE_ANNOTATIONS.map((name) => annotations[name] ?? ''),
  ];
  const isPlace = (text: string): boolean =>
    text !== '' &&
    (!HASH.test(text) || EC2_INSTANCE.test(text)) &&
    !NO_PLACE.test(text) &&
    text.toLowerCase() !== intake;
  const place = candidates.map((each) => oneLine(each)).find(isPlace) ?? '';
  const words = summary.split(/[\s,;:()'"]+|\.(?!\S)/);
  return words.includes(place) ? '' : place;
}
