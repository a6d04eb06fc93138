/** Finds the labels and annotations in which an alert names its machine or its pod. */

import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import type { Alert } from '#state/state.ts';

export type AlertTexts = Pick<Alert, 'annotations' | 'labels'>;

/** The labels, and the tags of a series, that name a machine. */
export const HOST_LABELS = ['host', 'hostname', 'node', 'instance'];
/** The labels in which Kubernetes identifies a pod or a container. A sender may use them for any other id. */
export const ID_LABELS = ['id', 'uid'];
/** In the name of a series, the path element after one of these elements names a machine. */
export const HOST_FOLDERS = ['collectd', 'hosts', 'nodes', 'servers'];

/** Kubernetes generates suffixes from these characters. They have no vowel, so that no suffix is a word. */
const GENERATED = '[bcdfghjklmnpqrstvwxz24-9]';
/** The hash of a Deployment's template, or the start time of a CronJob's run. A short hash uses only ten characters. */
const REVISION = String.raw`${GENERATED}{8,10}|[bcdf4-9]{5,7}|\d{8,10}`;
/** Matches the ordinal of a StatefulSet's pod, or the random suffix of any other pod with the revision before it. */
const POD_SUFFIX = new RegExp(String.raw`-(?:(?:(?:${REVISION})-)?${GENERATED}{5}|\d+)$`);

export const WORD_SEPARATORS = /[\s,;:/=()[\]'"]+|\.(?!\S)/;

/** Matches a URL, which may lack its scheme, or an address with the port of HTTP or HTTPS. */
const SERVICE_ADDRESS = /\/|:(?:80|443)$/;

/** Whether a label names a machine. The address of a service, such as the target of a probe, names no machine. */
export function isHostLabel(name: string, value: string): boolean {
  return HOST_LABELS.includes(name) && !SERVICE_ADDRESS.test(value);
}

/** Returns the port of an address, such as `:5432`, or the empty string. The port names a service of the machine. */
export function portOf(address: string): string {
  return /^(?:[^:]*|.*\])(:\d{1,5})$/.exec(address)?.[1] ?? '';
}

/** Whether an id is a path. Outside of a pod, such an id names a service, as in `/system.slice/cron.service`. */
export function isPathId(name: string, value: string): boolean {
  return ID_LABELS.includes(name) && value.includes('/');
}

/** Returns the same name for all pods of a workload, such as `web-0`. A name without a generated suffix stays as it is. */
export function firstPodOf(pod: string): string {
  return pod.replace(POD_SUFFIX, '-0');
}

/** Whether an alert came through an intake. Messages go by the labels, because the alert's row may be gone. */
export function isOfIntake(labels: Labels): boolean {
  return labelValue(labels, INTAKE_ID_LABEL) !== '' && labelValue(labels, INTAKE_LABEL) !== '';
}

/** Returns the text with which the sender of an intake says what is wrong. It is empty for an alert of another source. */
export function senderSummaryOf({ annotations, labels }: AlertTexts): string {
  if (!isOfIntake(labels)) return '';
  return labelValue(annotations, 'summary') || labelValue(annotations, 'description');
}

/** Returns the host in a line such as `Host: db-1`, or the empty string. In Opsgenie's format, Zabbix names the host only there. */
export function hostInDescription(description: string): string {
  return /^Host: (.+)/m.exec(description)?.[1] ?? '';
}

/** Returns the names that an alert gives its machine, the most exact name first. */
export function hostsOf({ annotations, labels }: AlertTexts): readonly string[] {
  return [
    ...['pod', ...HOST_LABELS].map((name) => labelValue(labels, name)),
    hostInDescription(labelValue(annotations, 'description')),
    ...[...HOST_LABELS, 'source'].map((name) => labelValue(annotations, name)),
  ].filter((host) => /^[^\s/]+$/.test(host));
}
