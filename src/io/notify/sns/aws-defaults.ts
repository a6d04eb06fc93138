/**
 * What AWS's variables and shared files say about a receiver besides credentials: its region, its
 * endpoint and its certificate authorities. The SDK's providers do not return these.
 */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { readSecretFile, UnusableSetting } from '../../lib/secret-files.ts';
import { turnToRender } from '../../lib/long-work.ts';
import type { SnsSettings } from './schema.ts';

/** The settings with these defaults. Throws {@link UnusableSetting} without a region. */
export async function withAwsDefaults(settings: SnsSettings): Promise<SnsSettings> {
  const { env } = process;
  const { http_config: http, sigv4 } = settings;
  const profile = await readProfile(sigv4?.profile || env['AWS_PROFILE'] || 'default');
  // The files of many notifications arrive at once, and their texts are rendered next.
  await turnToRender();
  const region =
    sigv4?.region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || profile.get('region');
  if (!region) {
    throw new UnusableSetting('sigv4: has no region; add region: eu-central-1, for example');
  }
  const endpoint =
    env['AWS_ENDPOINT_URL_SNS'] || env['AWS_ENDPOINT_URL'] || profile.get('endpoint_url');
  const bundle = env['AWS_CA_BUNDLE'] || profile.get('ca_bundle');
  const { tls_config: tls } = http;
  return {
    ...settings,
    api_url: settings.api_url || endpoint,
    sigv4: { ...sigv4, region },
    http_config:
      !bundle || tls?.ca || tls?.ca_file
        ? http
        : { ...http, tls_config: { ...tls, ca_file: bundle } },
  } as SnsSettings;
}

/** The keys of a profile; those of the credentials file replace those of the configuration file. */
async function readProfile(name: string): Promise<ReadonlyMap<string, string>> {
  const files = [
    process.env['AWS_CONFIG_FILE'] || inHome('config'),
    process.env['AWS_SHARED_CREDENTIALS_FILE'] || inHome('credentials'),
  ];
  const keys = new Map<string, string>();
  for (const file of files) {
    let section = '';
    let indent = Infinity;
    for (const line of (await readSecretFile('sigv4.profile', file).catch(() => '')).split('\n')) {
      const heading = /^\s*\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line)?.[1];
      if (heading !== undefined) [section, indent] = [heading, Infinity];
      const [, blanks, key = '', value = ''] =
        /^(\s*)(\w+)\s*=\s*(.*?)(?:\s+[#;].*)?\s*$/.exec(line) ?? [];
      // Lines that are indented under a key without a value are about one service.
      if (section !== name || blanks === undefined || blanks.length > indent) continue;
      indent = value === '' ? blanks.length : Infinity;
      keys.set(key.toLowerCase(), value);
    }
  }
  return keys;
}

function inHome(file: string): string {
  try {
    return join(homedir(), '.aws', file);
  } catch {
    // The user of a container may have no home, and a receiver with keys needs none.
    return '';
  }
}
