/**
 * The flags that say which node a command asks, without their parsers. This file does not load the HTTP client, so a
 * history tool can offer the flags and still start quickly when it reads a data directory.
 */

import { Option } from 'commander';
import { envOption } from './environment.ts';

/** The value of `--url` if it lists several members. */
export interface UrlList {
  readonly all: readonly string[];
  /** The URL of the member that has answered this command. Undefined until a member has answered. */
  chosen?: string;
}

export function urlOption(): Option {
  return envOption(
    '--url <url>',
    'HTTP address of the node, or of several members separated by commas',
  ).default('http://127.0.0.1:9093');
}

/** Returns the flags of a history command that asks a node. `readNodeFlags` parses their values. */
export function historyNodeOptions(): readonly [url: Option, timeout: Option, web: Option] {
  // TOCSIN_TIMEOUT does not apply, because people set it to the few seconds that suit other commands.
  const timeout = new Option(
    '--timeout <duration>',
    'how long the node may be silent; a node that is working sends signs of life',
  ).default('5m');
  return [urlOption(), timeout, webClientOption()];
}

/** The whole content of a file of `--web-client-config` that sends a token. */
export const TOKEN_EXAMPLE = '"authorization: {credentials_file: my.token}"';

export function webClientOption(): Option {
  return envOption(
    '--web-client-config <file>',
    `file with credentials and TLS settings for the node, in the format of amtool's http.config.file, such as ${TOKEN_EXAMPLE}`,
  );
}
