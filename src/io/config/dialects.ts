/**
 * Gives hints for keys of files that resemble Alertmanager's configuration: the files of the Prometheus operator,
 * Kubernetes, Mimir, Cortex and Grafana.
 */

const SECTIONS: Readonly<Record<string, string>> = {
  alertmanager_config:
    'this is a key of Mimir and Cortex: save the text below it as a separate file',
  template_files:
    'this is a key of Mimir and Cortex: save the texts as files, and list them in templates',
  apiVersion: 'this is a Kubernetes object: the configuration is in its data or its spec',
  kind: 'this is a Kubernetes object: the configuration is in its data or its spec',
  metadata: 'this is a Kubernetes object: the configuration is in its data or its spec',
  spec: 'this is a Kubernetes object: the configuration is below it',
  groups: 'these are Prometheus rules: keep them in Prometheus, which pushes its alerts',
  scrape_configs: 'this is a Prometheus configuration, not an Alertmanager one',
  grafana_managed_receiver_configs:
    'this is a key of Grafana: use the keys of Alertmanager, such as slack_configs',
};

/**
 * Returns a hint that says which tool a foreign key belongs to, and what to write instead. Returns the empty string if
 * the key is not recognised.
 */
export function hintOfDialect(key: string, known: readonly string[]): string {
  const hint = SECTIONS[key];
  if (hint !== undefined) return hint;
  const snake = key.replace(/[A-Z]+/g, (letters) => `_${letters.toLowerCase()}`);
  return snake !== key && known.includes(snake)
    ? `this is the spelling of the Prometheus operator; in a file it is ${snake}`
    : '';
}
