/**
 * The credentials for AWS: the keys of the settings, or what the providers of the AWS SDK find. A role
 * of the settings is assumed with them. The SDK is loaded when it is first needed.
 *
 * Promise: temporary credentials are fetched again shortly before they expire, others for each
 * attempt. The metadata services of the machine and the container get nothing of `http_config`.
 */

import type * as providers from '@aws-sdk/credential-providers';
import { Canceller, type Cancellation } from '../../lib/cancellation.ts';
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

/** For one fetch, which may be a chain of roles or a process that never ends. */
const FETCH_MS_MAX = 20_000;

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
  const keys: string[] = [];
  const kept = (
    about: readonly string[],
    provide: (sdk: Sdk, client: ClientConfig) => Promise<Identity>,
  ): Promise<Identity> => {
    const key = JSON.stringify([region, ...about]);
    keys.push(key);
    return keptIdentity(key, clock, async (signal) => {
      const requestHandler = await sdkRequests(http, clock, signal);
      return provide(await loadSdk(), { logger, maxAttempts: 1, requestHandler });
    });
  };
  const own: Identity =
    accessKeyId === ''
      ? await kept([profile], (sdk, client) => ownIdentity(sdk, client, profile, region))
      : { accessKeyId, secretAccessKey };
  const assume = (sdk: Sdk, client: ClientConfig): Promise<Identity> =>
    sdk.fromTemporaryCredentials({
      masterCredentials: own,
      params: { RoleArn: role, RoleSessionName: 'tocsin', ExternalId: id || undefined },
      clientConfig: {
        ...client,
        region,
        ...(sigv4?.use_fips_sts_endpoint === true ? { useFipsEndpoint: true } : {}),
      },
      logger,
    })();
  const used =
    role === '' ? own : await kept([own.accessKeyId, own.secretAccessKey, role, id], assume);
  return {
    credentials: {
      accessKey: used.accessKeyId,
      secretKey: used.secretAccessKey,
      sessionToken: used.sessionToken ?? '',
    },
    forget: () => keys.forEach((key) => temporary.forget(key)),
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
    // The chain would hide the fault of a profile, and go on as the role of the machine.
    if (!(error as Error).message.startsWith('Could not resolve credentials')) throw error;
    return sdk.fromNodeProviderChain(ofProfile)();
  }
}

async function keptIdentity(
  key: string,
  clock: Clock,
  fetch: (signal: Cancellation) => Promise<Identity>,
): Promise<Identity> {
  const known = temporary.get(key, clock) ?? fetching.get(key);
  if (known !== undefined) return known;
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
    if (until !== undefined) temporary.keep(key, identity, until - RENEWED_MS_BEFORE);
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
  if (message.startsWith('Could not load credentials from any')) {
    return 'sigv4: there are no credentials; add access_key and secret_key, or give this host a role';
  }
  // The message has the command line and what it printed, which may hold secrets.
  if (message.startsWith('Command failed')) {
    return 'sigv4: the credential_process of the profile failed; run it to see why';
  }
  const code = name.endsWith('Error') ? '' : `${name}: `;
  return `sigv4: no credentials from AWS: ${printable(code + message.slice(0, MESSAGE_MAX))}`;
}
