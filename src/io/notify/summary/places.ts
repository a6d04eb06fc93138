/** Chooses the labels that say where an alert fires, such as its host, and that tell alerts of one name apart. */

import { labelPairs, labelValue, type Labels } from '../../../commands/labels.ts';
import { oneLine } from './words.ts';

/** Of each of these three lists, a place shows the first label that the alert has. */
const WORKLOADS = 'deployment statefulset daemonset job_name persistentvolumeclaim pod'.split(' ');
const HOSTS = ['host', 'hostname', 'node', 'instance', 'series'];
const PARTS = ['mountpoint', 'device'];

/** The values of these labels are understood without the name of the label. */
const SELF_EVIDENT = new Set([...WORKLOADS, ...HOSTS, ...PARTS]);

/** These labels follow the places in parentheses, if all listed alerts have the same value. */
export const CONTEXT_LABELS = ['severity', 'env', 'environment', 'cluster', 'region', 'namespace'];

/** A place has at most this many labels. Alerts that differ only in further labels look the same. */
const PLACE_LABELS_MAX = 4;
/** Only this many label names are tried, which bounds the work for alerts with very many labels. */
const CANDIDATES_MAX = 32;

/** Returns the names of the labels that make up the places of these alerts, which all have the same name. */
export function placeLabels(alerts: readonly Labels[]): readonly string[] {
  const present = new Set(
    alerts.flatMap((labels) => [...labelPairs(labels)].map(([name]) => name)),
  );
  const countPlaces = (names: readonly string[]): number =>
    new Set(alerts.map((labels) => names.map((name) => labelValue(labels, name)).join('\n'))).size;
  const firstOf = (names: readonly string[]): readonly string[] =>
    names.filter((name) => present.has(name)).slice(0, 1);
  const [workload, host] = [firstOf(WORKLOADS), firstOf(HOSTS)];
  // If many pods share one `instance`, that label is the address of the exporter, and says nothing about the pods.
  const isExporter = host[0] === 'instance' && countPlaces(workload) > 1 && countPlaces(host) === 1;
  const chosen = [...workload, ...(isExporter ? [] : host), ...firstOf(PARTS)];
  const others = [...present]
    .filter((name) => name !== 'alertname' && name !== 'severity')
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

/** Returns a place such as `db-1 /var` or `queue=mail`. It is empty if the alert has none of these labels. */
export function placeText(labels: Labels, names: readonly string[]): string {
  return names
    .flatMap((name) => {
      const value = oneLine(labelValue(labels, name));
      if (value === '') return [];
      return SELF_EVIDENT.has(name) ? value : `${oneLine(name)}=${value}`;
    })
    .join(' ');
}
