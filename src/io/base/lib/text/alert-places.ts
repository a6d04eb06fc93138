/** Chooses the labels that say where an alert fires, such as its host, and that tell alerts of one name apart. */

import { TROUBLE_ALERT_NAME } from '#commands/cluster/troubles.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelsFromList, labelValue, type Labels } from '#commands/labels.ts';
import { isOfIntake } from '#fold/alerting/alerts/machines.ts';
import { integrationOfSeries } from '#state/tables/failures.ts';
import { isPrivateKey } from '../../template/private-keys.ts';
import { oneLine } from './message-words.ts';

export { isOfIntake };

/** A place shows one label from each of these three lists: the first label in the list that the alert has. */
const WORKLOADS = 'deployment statefulset daemonset job_name persistentvolumeclaim pod'.split(' ');
const HOSTS = ['host', 'hostname', 'node', 'instance', 'series'];
const PARTS = ['mountpoint', 'device'];

/** The values of these labels are understood without the name of the label. */
const SELF_EVIDENT = new Set([...WORKLOADS, ...HOSTS, ...PARTS]);

/** These labels follow the places in parentheses, if all listed alerts have the same value. */
export const CONTEXT_LABELS = ['severity', 'env', 'environment', 'cluster', 'region', 'namespace'];

/** These labels say how an alert is routed, how its metric was scraped, or what state a thing is in. They name no thing. */
const NOT_SUBJECTS = new Set([
  ...'alertname alertgroup grafana_folder team owner priority tier dc datacenter zone'.split(' '),
  ...'job endpoint metrics_path module monitor prometheus prometheus_replica replica'.split(' '),
  ...'state status condition phase reason type fstype mode image uid id'.split(' '),
  ...CONTEXT_LABELS,
  ...SELF_EVIDENT,
]);
/** A place has at most this many subjects. A subject is a label such as `queue`, which says which thing is broken. */
const SUBJECTS_MAX = 2;

/** Matches the jobs whose `instance` is the address of an exporter that reports on other Kubernetes objects. */
const KUBERNETES_JOB = /kube-state-metrics|kubelet|cadvisor/;
const EXPORTER_JOB = /kube-state-metrics|kubelet|exporter/;

/** A place has at most this many labels. Alerts that differ only in further labels look the same. */
const PLACE_LABELS_MAX = 6;
/** Only this many label names are tried, which bounds the work for alerts with very many labels. */
const CANDIDATES_MAX = 32;

/** The labels that an intake adds to its alerts. They identify or route an alert, and say nothing of its place. */
const ADDED_BY_INTAKE = [INTAKE_LABEL, INTAKE_ID_LABEL, 'priority', 'tags', 'team'];

function withoutIntakeLabels(labels: Labels): Labels {
  if (!isOfIntake(labels)) return labels;
  return labelsFromList(
    [...labelPairs(labels)].filter(([name]) => !ADDED_BY_INTAKE.includes(name)).flat(),
  );
}

export function isTrouble(labels: Labels): boolean {
  return labelValue(labels, 'alertname') === TROUBLE_ALERT_NAME;
}

/** Returns the names of the labels that make up the places of these alerts, which all have the same name. */
export function placeLabels(namesakes: readonly Labels[]): readonly string[] {
  if (isTrouble(namesakes[0] ?? [])) return ['subject', 'shard'];
  const alerts = namesakes.map(withoutIntakeLabels);
  const present = new Set(
    alerts.flatMap((labels) => [...labelPairs(labels)].map(([name]) => name)),
  );
  const countPlaces = (names: readonly string[]): number =>
    new Set(alerts.map((labels) => names.map((name) => labelValue(labels, name)).join('\n'))).size;
  const telling = new Set(alerts.flatMap(tellingLabels));
  const firstOf = (names: readonly string[]): readonly string[] =>
    names.filter((name) => telling.has(name)).slice(0, 1);
  const workload = firstOf(WORKLOADS);
  const host = firstOf(HOSTS);
  const subjects = [...telling]
    .filter((name) => !NOT_SUBJECTS.has(name) && !name.startsWith('__'))
    .sort((a, b) => Number(/name$/i.test(b)) - Number(/name$/i.test(a)))
    .slice(0, SUBJECTS_MAX);
  const isAboutObject =
    workload.length + subjects.length > 0 &&
    alerts.every((labels) => KUBERNETES_JOB.test(labelValue(labels, 'job')));
  // If many pods share one `instance`, that label is the address of the exporter, and says nothing about the pods.
  const isShared = countPlaces(workload) > 1 && countPlaces(host) === 1;
  const isExporter = host[0] === 'instance' && (isAboutObject || isShared);
  const chosen = [...workload, ...(isExporter ? [] : host), ...firstOf(PARTS), ...subjects];
  const others = [...present]
    .filter((name) => name !== 'alertname' && name !== 'severity' && !isPrivateKey(name))
    .sort((a, b) => Number(SELF_EVIDENT.has(b)) - Number(SELF_EVIDENT.has(a)))
    .slice(0, CANDIDATES_MAX);
  let count = countPlaces(chosen);
  for (const name of others) {
    if (count === alerts.length || chosen.length === PLACE_LABELS_MAX) break;
    const countWithName = countPlaces([...chosen, name]);
    if (countWithName > count) chosen.push(name);
    count = countWithName;
  }
  if (chosen.length > 0) return chosen;
  return others.filter((name) => !CONTEXT_LABELS.includes(name)).slice(0, PLACE_LABELS_MAX);
}

/** Returns the names of an alert's labels, without bare numbers, flags, and the labels that only name the scrape target. */
function tellingLabels(labels: Labels): readonly string[] {
  const job = labelValue(labels, 'job');
  const exporter = EXPORTER_JOB.exec(job)?.[0];
  const isTelling = ([name, value]: readonly [string, string]): boolean => {
    // The Prometheus operator adds the exporter's own pod, container and service to a metric that lacks these labels.
    if (['pod', 'container', 'service'].includes(name) && exporter !== undefined)
      return !value.includes(exporter);
    if (value === job && labelValue(labels, 'pod').startsWith(`${job}-`)) return false;
    return SELF_EVIDENT.has(name) || !/^(?:\d+|true|false)$/.test(value);
  };
  return [...labelPairs(labels)].filter(isTelling).map(([name]) => name);
}

/** Returns a place such as `db-1 /var` or `queue=mail`. It is empty if the alert has none of these labels. */
export function placeText(labels: Labels, names: readonly string[]): string {
  return names
    .flatMap((name) => {
      const value = oneLine(labelValue(labels, name));
      if (value === '') return [];
      // The place of a failing channel is that channel, and not the series that counts its failures.
      if (name === 'series') return integrationOfSeries(value) ?? value;
      const isSubject = name === 'subject' && isTrouble(labels);
      return SELF_EVIDENT.has(name) || isSubject ? value : `${oneLine(name)}=${value}`;
    })
    .join(' ');
}

/** Returns the places of a list of alerts. A subject that they all share, such as `rack=r7`, is in the first place only. */
export function placeTexts(alerts: readonly Labels[], names: readonly string[]): readonly string[] {
  const differs = (name: string): boolean =>
    new Set(alerts.map((labels) => labelValue(labels, name))).size > 1;
  const repeated = names.filter((name) => SELF_EVIDENT.has(name) || differs(name));
  return alerts.flatMap((labels, i) => placeText(labels, i === 0 ? names : repeated) || []);
}

/** Returns words such as `HostDown on web-1`. `place` may be empty, or may list several places. */
export function nameWithPlace(labels: Labels, place: string): string {
  return `${oneLine(labelValue(labels, 'alertname')) || 'Alert'}${place && ` on ${place}`}`;
}
