/**
 * The credentials for AWS: the keys of the settings, or what the providers of the AWS SDK find. A role
 * of the settings is assumed with them. The SDK is loaded when it is first needed.
 *
 * Promise: temporary credentials are renewed shortly before they expire, and used until they expire if the renewal
 * fails. Other credentials are fetched for each attempt. The metadata services of the machine and the container get nothing of `http_config`.
 */

import type * as providers from '@aws-sdk/credential-providers';
import { Canceller } from '../../lib/cancellation.ts';
import type { Cancellation } from '../../ports/cancellation.ts';
import { HttpClientError, unlessAborted } from '../../http-client/errors.ts';
import { UnusableSetting } from '../../lib/secret-files.ts';
import { TemporaryValues } from '../../lib/temporary-values.ts';
import type { Clock } from '../../ports/system.ts';
import { printable } from '../redaction.ts';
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
  /** Called when AWS refuses them, so that the next attempt fetches others. */
  readonly forget: () => void;
}

/** Before temporary credentials expire: a request takes a while, and clocks differ. */
const RENEWED_MS_BEFORE = 5 * 60 * 1_000;

/** How long an attempt waits for a renewal before it uses the credentials that are still valid. */
const RENEWAL_WAIT_MS = 2_000;

/** For one fetch, which may be a chain of roles or a process that never ends. */
const FETCH_MS_MAX = 20_000;

/** For one request to the endpoint of a container's role. */
const CONTAINER_MS_MAX = 4_000;

/** Without it the SDK writes to the console, and the log of a node is JSON. */
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

function ignore(): void {}

const temporary = new TemporaryValues<Identity>();

/** Attempts share a fetch that is under way; there is at most one for each receiver. */
const fetching = new Map<string, Promise<Identity>>();

/** `settings` have a region. Throws {@link UnusableSetting} when there are no credentials. */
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
  // The credentials of a role stay valid when the credentials that assumed the role have expired.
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

function loadSdk(): Promise<Sdk> {
  // It warns on stderr of Node.js lines that its later versions will not support.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  return import('@aws-sdk/credential-providers');
}

/** In Go's order, which has the variables before `AWS_PROFILE`, and after a profile of the settings. */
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
    // A faulty profile is reported, and is not replaced by the role of the machine.
    if (!(error as Error).message.startsWith('Could not resolve credentials')) throw error;
    const hasWebIdentity = env['AWS_WEB_IDENTITY_TOKEN_FILE'] && env['AWS_ROLE_ARN'];
    return hasWebIdentity ? sdk.fromTokenFile(ofProfile)() : machineIdentity(sdk);
  }
}

const NO_CREDENTIALS =
  'sigv4: there are no credentials; add access_key and secret_key, or give this host a role';

/** The role of the container or of the EC2 instance. The SDK's chain would report every fault as "no credentials". */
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

/** Characters of a message of the SDK, which may quote an answer. */
const MESSAGE_MAX = 400;

function problemText(error: unknown): string {
  const { message = '', name = '' } = error as Partial<Error>;
  // The message has the command line and what it printed, which may hold secrets.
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
