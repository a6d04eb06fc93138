/** Builds the URL of an alert in the web interface. Alerts of checks use it as their `generatorURL`. */

/** `externalUrl` is the cluster's external URL, including its path prefix. */
export function alertLink(externalUrl: string, fingerprint: string): string {
  return `${externalUrl}${externalUrl.endsWith('/') ? '' : '/'}#/alerts/${fingerprint}`;
}
