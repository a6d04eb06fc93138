/**
 * Gets the AWS credentials for an SNS receiver: the keys in its settings, or else whatever the providers of the AWS SDK
 * find. If the settings name a role, it is assumed with those credentials. Only a node with such a receiver loads the SDK.
 *
 * Temporary credentials are cached and renewed shortly before they expire. If the renewal fails, they are used until
 * they expire. Other credentials are fetched for each attempt. `http_config` never applies to requests to the metadata
 * service of the machine or the container.
 */

import { readdir } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type * as providers from '@aws-sdk/credential-providers';
import { HttpClientError } from '#base/http-client/errors.ts';
import { printable } from '#base/http-client/redaction.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import { UnusableSetting } from '#base/lib/secret-files.ts';
import { TemporaryValues } from '#base/lib/temporary-values.ts';
import { unlessAborted } from '#base/lib/time/within.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import type { SnsSettings } from './schema.ts';
import { sdkRequests } from './sdk-requests.ts';
import type { AwsCredentials } from './sigv4.ts';

type Sdk = typeof providers;
type Identity = Awaited<ReturnType<ReturnType<Sdk['fromEnv']>>>;

interface ClientConfig {
  readonly logger: typeof logger;
  readonly maxAttempts: number;
  readonly requestHandler: Awaited<ReturnType<typeof sdkRequests>>;
}

export interface AwsLogin {
  readonly credentials: AwsCredentials;
  /** Drops the cached credentials. Call it when AWS rejects them, so that the next attempt fetches new ones. */
  readonly forget: () => void;
}

/** Temporary credentials are renewed this long before they expire, to allow for slow requests and clock skew. */
const RENEWED_MS_BEFORE = 5 * 60 * 1_000;

/** How long an attempt waits for a renewal before it uses the credentials that are still valid. */
const RENEWAL_WAIT_MS = 2_000;

/** The timeout for fetching credentials, which may involve a chain of roles or a `credential_process` that hangs. */
const FETCH_MS_MAX = 20_000;

/** The timeout for one request to a container's credentials endpoint. */
const CONTAINER_MS_MAX = 4_000;

/** A silent logger. Without it the SDK writes plain text to the console, in the middle of the node's JSON log. */
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

function ignore(): void {}

const temporary = new TemporaryValues<Identity>();

/** The fetches in progress, so that concurrent attempts with the same settings share one. */
const fetching = new Map<string, Promise<Identity>>();

/**
 * Returns the credentials for `settings`, which must have a region. Throws {@link UnusableSetting} if there are none.
 */
export async function awsLogin(settings: SnsSettings, clock: Clock): Promise<AwsLogin> {
  const { sigv4, http_config: http } = settings;
  const { access_key: accessKeyId = '', secret_key: secretAccessKey = '' } = sigv4 ?? {};
  const { profile = '', region = '', role_arn: role = '', external_id: id = '' } = sigv4 ?? {};
  const ownKey = JSON.stringify([region, profile, accessKeyId, secretAccessKey]);
  const roleKey = JSON.stringify([ownKey, role, id]);
  const kept = (
    key: string,
    provide: (sdk: Sdk, client: ClientConfig) => Promise<Identity>,
  ): Promise<Identity> =>
    keptIdentity(key, clock, async (signal) => {
      const requestHandler = await sdkRequests(http, clock, signal);
      return provide(await loadSdk(), { logger, maxAttempts: 1, requestHandler });
    });
  const own = (): Promise<Identity> =>
    accessKeyId === ''
      ? kept(ownKey, (sdk, client) => ownIdentity(sdk, client, profile, region))
      : Promise.resolve({ accessKeyId, secretAccessKey });
  // The role's credentials are cached separately, because they stay valid after the credentials that assumed the role
  // have expired.
  const assume = async (sdk: Sdk, client: ClientConfig): Promise<Identity> =>
    sdk.fromTemporaryCredentials({
      masterCredentials: await own(),
      params: { RoleArn: role, RoleSessionName: 'tocsin', ExternalId: id || undefined },
      clientConfig: {
        ...client,
        region,
        ...(sigv4?.use_fips_sts_endpoint === true ? { useFipsEndpoint: true } : {}),
      },
      logger,
    })();
  const used = await (role === '' ? own() : kept(roleKey, assume));
  return {
    credentials: {
      accessKey: used.accessKeyId,
      secretKey: used.secretAccessKey,
      sessionToken: used.sessionToken ?? '',
    },
    forget: () => [ownKey, roleKey].forEach((key) => temporary.forget(key)),
  };
}

/** The SDK would load each of these parts only when it first asks that source of credentials. */
const LAZY_PARTS = [
  '@smithy/credential-provider-imds',
  ...['env', 'http', 'ini', 'login', 'process', 'sso', 'web-identity'].map(
    (source) => `@aws-sdk/credential-provider-${source}`,
  ),
  ...['signin', 'sso', 'sso-oidc', 'sts'].map((client) => `@aws-sdk/nested-clients/${client}`),
];

/**
 * Loads the packages that find credentials and sign a request, before an upgrade can replace their files. It sends no
 * request.
 */
export async function loadAwsPackages(): Promise<void> {
  await import('@smithy/core/config');
  await import('@smithy/core/serde');
  await import('@smithy/signature-v4');
  await loadSdk();
  const sdkFile = createRequire(import.meta.url).resolve('@aws-sdk/credential-providers');
  const ofSdk = createRequire(sdkFile);
  for (const part of LAZY_PARTS) {
    ofSdk(part);
    await setImmediate();
  }
  // The clients for roles and for SSO are in files such as `loadSso-BGYXHf8s.js`, whose names change with each release.
  for (const main of [sdkFile, ofSdk.resolve('@aws-sdk/credential-provider-sso')])
    for (const name of await readdir(dirname(main)))
      if (/^load.*\.js$/.test(name)) createRequire(main)(`./${name}`);
}

function loadSdk(): Promise<Sdk> {
  // Otherwise the SDK warns on stderr that its future versions will drop support for this version of Node.js.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  return import('@aws-sdk/credential-providers');
}

/**
 * Searches for credentials in the order of Go's SDK. A profile in the settings takes precedence over the environment
 * variables, which take precedence over `AWS_PROFILE`.
 */
async function ownIdentity(
  sdk: Sdk,
  clientConfig: ClientConfig,
  profile: string,
  region: string,
): Promise<Identity> {
  const { env } = process;
  const parentClientConfig = { ...clientConfig, region };
  const init = { clientConfig, parentClientConfig, logger, ignoreCache: true };
  if (profile === '' && env['AWS_ACCESS_KEY_ID'] && env['AWS_SECRET_ACCESS_KEY']) {
    return sdk.fromEnv(init)();
  }
  if (profile === '' && env['AWS_WEB_IDENTITY_TOKEN_FILE'] && env['AWS_ROLE_ARN']) {
    const roleSessionName = env['AWS_ROLE_SESSION_NAME'] || 'tocsin';
    return sdk.fromTokenFile({ ...init, roleSessionName })();
  }
  const ofProfile = { ...init, ...(profile === '' ? {} : { profile }) };
  try {
    return await sdk.fromIni(ofProfile)();
  } catch (error) {
    // Report a broken profile. Only a profile without credentials falls back to the machine's role.
    if (!(error as Error).message.startsWith('Could not resolve credentials')) throw error;
    const hasWebIdentity = env['AWS_WEB_IDENTITY_TOKEN_FILE'] && env['AWS_ROLE_ARN'];
    return hasWebIdentity ? sdk.fromTokenFile(ofProfile)() : machineIdentity(sdk);
  }
}

const NO_CREDENTIALS =
  'sigv4: there are no credentials; add access_key and secret_key, or give this host a role';

/**
 * Returns the credentials of the container's or the EC2 instance's role. The SDK's default chain is not used, because
 * it reports every failure as "no credentials".
 */
async function machineIdentity(sdk: Sdk): Promise<Identity> {
  const { env } = process;
  if (env['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'] || env['AWS_CONTAINER_CREDENTIALS_FULL_URI']) {
    try {
      // The delivery is retried as a whole, so the SDK need not retry.
      return await sdk.fromHttp({ logger, maxRetries: 0, timeout: CONTAINER_MS_MAX })();
    } catch (error) {
      const endpoint = "the endpoint of the container's role";
      throw new UnusableSetting(`sigv4: ${endpoint} failed: ${messageOf(error)}`);
    }
  }
  const isDisabled = (env['AWS_EC2_METADATA_DISABLED'] || 'false') !== 'false';
  if (isDisabled) throw new UnusableSetting(NO_CREDENTIALS);
  try {
    return await sdk.fromInstanceMetadata({ logger })();
  } catch (error) {
    const { statusCode } = error as { readonly statusCode?: number };
    // The service answers 404 on an instance without a role.
    if (statusCode === 404) throw new UnusableSetting(NO_CREDENTIALS);
    const cause =
      statusCode === undefined
        ? `${messageOf(error)}; if this host is no EC2 instance, add access_key and secret_key`
        : `it answers ${statusCode}`;
    throw new UnusableSetting(`sigv4: the metadata service of the EC2 instance failed: ${cause}`);
  }
}

async function keptIdentity(
  key: string,
  clock: Clock,
  fetch: (signal: Cancellation) => Promise<Identity>,
): Promise<Identity> {
  const known = temporary.get(key, clock);
  const leftMs = (known?.expiration?.getTime() ?? 0) - clock.now();
  if (known !== undefined && leftMs > RENEWED_MS_BEFORE) return known;
  const fetched = fetching.get(key) ?? fetchIdentity(key, clock, fetch);
  if (known === undefined) return fetched;
  const waitEnds = new Canceller();
  const cancel = clock.after(RENEWAL_WAIT_MS, () => waitEnds.abort());
  const renewed = await unlessAborted(fetched, waitEnds).catch(() => undefined);
  cancel();
  // The known credentials may have expired during the wait.
  return renewed ?? temporary.get(key, clock) ?? fetched;
}

async function fetchIdentity(
  key: string,
  clock: Clock,
  fetch: (signal: Cancellation) => Promise<Identity>,
): Promise<Identity> {
  const ends = new Canceller();
  const late = new HttpClientError(`no answer within ${FETCH_MS_MAX} ms`);
  const cancel = clock.after(FETCH_MS_MAX, () => ends.abort(late));
  const fetched = unlessAborted(fetch(ends), ends).catch((error: unknown) => {
    throw error instanceof UnusableSetting ? error : new UnusableSetting(problemText(error));
  });
  fetching.set(key, fetched);
  try {
    const identity = await fetched;
    const until = identity.expiration?.getTime();
    if (until !== undefined) temporary.keep(key, identity, until);
    return identity;
  } finally {
    cancel();
    fetching.delete(key);
  }
}

/** An error message of the SDK is truncated to this length, because it may quote a whole response. */
const MESSAGE_MAX = 400;

function problemText(error: unknown): string {
  const { message = '', name = '' } = error as Partial<Error>;
  // The SDK's message contains the command line and its output, which may hold secrets.
  if (message.startsWith('Command failed')) {
    return 'sigv4: the credential_process of the profile failed; run it to see why';
  }
  const code = name.endsWith('Error') ? '' : `${name}: `;
  return `sigv4: no credentials from AWS: ${printable(code)}${messageOf(error)}`;
}

function messageOf(error: unknown): string {
  const { message = '', name } = error as Partial<Error>;
  // The message of a JSON parser quotes the answer, which may hold credentials.
  if (name === 'SyntaxError') return 'the answer is not JSON';
  return printable(message.slice(0, MESSAGE_MAX));
}
