/**
 * Reads the defaults for an SNS receiver from AWS's environment variables and shared files: the region, the endpoint
 * and the certificate authorities. The SDK's providers return only credentials.
 */

import { turnToRender } from '#base/lib/long-work.ts';
import { UnusableSetting } from '#base/lib/secret-files.ts';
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
    sigv4?.region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || profile['region'];
  if (!region) {
    throw new UnusableSetting('sigv4: has no region; add region: eu-central-1, for example');
  }
  const endpoint =
    env['AWS_ENDPOINT_URL_SNS'] || env['AWS_ENDPOINT_URL'] || profile['endpoint_url'];
  const bundle = env['AWS_CA_BUNDLE'] || profile['ca_bundle'];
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
async function readProfile(name: string): Promise<Readonly<Record<string, string | undefined>>> {
  const { loadSharedConfigFiles } = await import('@smithy/core/config');
  // The call fails if the user has no home directory, as in some containers. That is not an error, because a receiver
  // with its own keys needs no file.
  const files = await loadSharedConfigFiles({ ignoreCache: true }).catch(() => null);
  const keys = Object.entries({ ...files?.configFile[name], ...files?.credentialsFile[name] });
  // AWS's command and its SDK for Go also accept `Region`.
  return Object.fromEntries(keys.map(([key, value]) => [key.toLowerCase(), value]));
}
