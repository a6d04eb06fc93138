/** Recognizes the URLs of the Office 365 connectors of Teams, which Microsoft has switched off. Workflows replace them. */

export const CONNECTORS_ENDED = 'Microsoft ended the Office 365 connectors of Teams in May 2026';
export const CONNECTOR_REMEDY = 'create a workflow in Teams, and use its URL in msteamsv2_configs';

export function isConnectorHost(hostname: string): boolean {
  return /^(?:.+\.webhook\.office|outlook\.office(?:365)?)\.com\.?$/.test(hostname);
}

/** Returns the warning about a channel with the URL of a connector, or null. The URL is a secret, so it is not quoted. */
export function connectorWarning(
  url: string | undefined,
): { message: string; hint: string } | null {
  if (!isConnectorHost(URL.parse(url ?? '')?.hostname ?? '')) return null;
  const message = `this channel delivers nothing: its URL belongs to a connector, and ${CONNECTORS_ENDED}`;
  return { message, hint: CONNECTOR_REMEDY };
}
