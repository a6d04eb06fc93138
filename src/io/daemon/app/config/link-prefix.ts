/** Warns if the path of `--external-url` does not lead to the routes, so that the links in notifications get 404. */

import { unescape } from 'node:querystring';
import type { Logger } from '#base/ports/system.ts';
import type { DaemonOptions } from '../options.ts';
import { withFlagNames } from '../process/flag-names.ts';

/** A proxy may rewrite the path, so this only warns. */
export function warnOfLinkPrefix(
  options: Pick<DaemonOptions, 'externalUrl' | 'flagNames' | 'http' | 'httpPrefix'>,
  logger: Pick<Logger, 'warn'>,
): void {
  const { externalUrl, flagNames, http, httpPrefix: prefix } = options;
  const url = URL.parse(externalUrl ?? '');
  if (url === null) return;
  const path = unescape(url.pathname).replace(/\/$/, '');
  // A proxy often removes the start of the path. A URL with the port of this node leads through no proxy.
  const isDirect = url.port === String(http.port);
  if (isDirect ? path === prefix : path.endsWith(prefix)) return;
  const hint = `start with --external-url ${url.origin}${prefix}, unless a proxy rewrites the path to ${prefix}/`;
  const message =
    prefix === ''
      ? 'links in notifications have a path that is not served, because --http-prefix is not set'
      : `links in notifications do not begin with the prefix ${prefix} of --http-prefix, so they get 404`;
  logger.warn(withFlagNames(message, flagNames), {
    url: externalUrl,
    prefix,
    hint: withFlagNames(hint, flagNames),
  });
}
