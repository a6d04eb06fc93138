/** Works out the URL at which other programs reach this node, and quotes it for a shell. */

import type { Reach } from '#service/api/forms.ts';

/** Whether only the machine itself can open this URL. */
export function isLocalUrl(url: string): boolean {
  return URL.canParse(url) && /^(?:127\.[\d.]+|\[::1\]|localhost)$/.test(new URL(url).hostname);
}

/**
 * Returns the URL at which another program most likely reaches this node, without a slash at its end. `pageUrl` is the
 * URL at which the browser reaches it.
 */
export function likelyUrl(reach: Reach | undefined, pageUrl: string): string {
  const url = new URL(pageUrl);
  if (isLocalUrl(pageUrl) && reach?.isHttpLocal === false) {
    // An external URL with another port belongs to a proxy, which may pass on only the links in messages.
    const { hostname, port } = new URL(reach.externalUrl);
    const isDirect = reach.linkProblem === null && port === `${reach.httpPort}`;
    url.host = `${isDirect ? hostname : (reach.machine ?? url.hostname)}:${reach.httpPort}`;
  }
  return url.href.replace(/\/+$/, '');
}

export function shellWord(text: string): string {
  return /^(?!=)[\w:/.,=-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
