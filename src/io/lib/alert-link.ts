/** The address of an alert in the web interface, which is the `generatorURL` of the alerts of checks. */

/** `externalUrl` is that of the cluster, with its path prefix. */
export function alertLink(externalUrl: string, fingerprint: string): string {
  return `${externalUrl}${externalUrl.endsWith('/') ? '' : '/'}#/alerts/${fingerprint}`;
}
