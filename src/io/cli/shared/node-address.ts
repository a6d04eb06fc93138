/**
 * The flags that say which node a command asks, without their parsers. This file does not load the HTTP client, so a
 * history tool can offer the flags and still start quickly when it reads a data directory.
 */

import type { Option } from 'commander';
import { envOption } from './environment.ts';

export function urlOption(): Option {
  return envOption('--url <url>', 'HTTP address of the node').default('http://127.0.0.1:9093');
}

export function webClientOption(): Option {
  return envOption(
    '--web-client-config <file>',
    "file with credentials and TLS settings for the node, in the format of amtool's http.config.file",
  );
}
