/**
 * Reads the defaults for an SNS receiver from AWS's environment variables and shared files: the region, the endpoint
 * and the certificate authorities. The SDK's providers return only credentials.
 */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { turnToRender } from '#base/lib/long-work.ts';
import { readSecretFile, UnusableSetting } from '#base/lib/secret-files.ts';
import type { SnsSettings } from './schema.ts';

/** Returns the settings with those defaults filled in. Throws {@link UnusableSetting} if no region is set anywhere. */
export async function withAwsDefaults(settings: SnsSettings): Promise<SnsSettings> {
  const { env } = process;
  const { http_config: http, sigv4 } = settings;
  const profile = await readProfile(sigv4?.profile || env['AWS_PROFILE'] || 'default');
  // The file reads of many notifications finish at once. Take turns, so that rendering them all does not block the
  // event loop.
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

/** Returns the keys of an AWS profile. The credentials file overrides the configuration file. */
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
      // Skip lines that are indented under a key without a value. They are settings for a single service.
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
    // A container's user may have no home directory. That is not an error, because a receiver with its own keys needs
    // no file.
    return '';
  }
}
