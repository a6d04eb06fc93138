/**
 * The credentials for AWS, from the first source that has some: the settings, the environment, the role of a
 * service account, the shared file, the container, the virtual machine. A role of the settings is assumed with them.
 *
 * Promise: temporary credentials are asked for again shortly before they expire.
 */

import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../../ports.ts';
import type { Ask } from '../http-integration.ts';
import { readSecretFile, UnusableSetting } from '../http-settings.ts';
import { jsonObject } from '../../lib/json-answer.ts';
import { TemporaryValues } from '../../lib/temporary-values.ts';
import type { snsSchema } from './schema.ts';
import { awsEncoded, signed, type AwsCredentials } from './sigv4.ts';

type Sigv4 = Partial<NonNullable<ReturnType<typeof snsSchema.stored.parse>['sigv4']>>;

export interface AwsModules {
  readonly ask: Ask;
  readonly clock: Pick<Clock, 'now'>;
  readonly region: string;
}

/** Before temporary credentials expire: a request takes a while, and clocks differ. */
const RENEWED_MS_BEFORE = 5 * 60 * 1_000;

const temporary = new TemporaryValues<AwsCredentials>();

/** Throws {@link UnusableSetting} when there are none. */
export async function awsCredentials(settings: Sigv4, aws: AwsModules): Promise<AwsCredentials> {
  const { role_arn: role = '', external_id: externalId = '' } = settings;
  if (role === '') return ownCredentials(settings, aws);
  return kept(`role ${role} ${externalId}`, aws, async () => {
    const own = await ownCredentials(settings, aws);
    const query = {
      Action: 'AssumeRole',
      RoleArn: role,
      RoleSessionName: 'tocsin',
      ...(externalId === '' ? {} : { ExternalId: externalId }),
    };
    return askSts(query, settings.use_fips_sts_endpoint === true, aws, own);
  });
}

async function ownCredentials(settings: Sigv4, aws: AwsModules): Promise<AwsCredentials> {
  const { access_key: accessKey = '', secret_key: secretKey = '', profile = '' } = settings;
  if (accessKey !== '') return { accessKey, secretKey, sessionToken: '' };
  const found =
    (profile === '' ? (fromEnvironment() ?? (await fromServiceAccount(aws))) : null) ??
    (await fromSharedFile(profile)) ??
    (await fromContainer(aws)) ??
    (await fromMachine(aws));
  if (found !== null) return found;
  throw new UnusableSetting(
    'sigv4: there are no credentials; add access_key and secret_key, or give this host a role',
  );
}

function variable(name: string): string {
  return process.env[name] ?? '';
}

function fromEnvironment(): AwsCredentials | null {
  const [accessKey, secretKey] = [variable('AWS_ACCESS_KEY_ID'), variable('AWS_SECRET_ACCESS_KEY')];
  if (accessKey === '' || secretKey === '') return null;
  return { accessKey, secretKey, sessionToken: variable('AWS_SESSION_TOKEN') };
}

/** As Kubernetes gives it to a pod. */
async function fromServiceAccount(aws: AwsModules): Promise<AwsCredentials | null> {
  const [file, role] = [variable('AWS_WEB_IDENTITY_TOKEN_FILE'), variable('AWS_ROLE_ARN')];
  if (file === '' || role === '') return null;
  return kept(`identity ${role}`, aws, async () => {
    const query = {
      Action: 'AssumeRoleWithWebIdentity',
      RoleArn: role,
      RoleSessionName: variable('AWS_ROLE_SESSION_NAME') || 'tocsin',
      WebIdentityToken: await readSecretFile('AWS_WEB_IDENTITY_TOKEN_FILE', file),
    };
    return askSts(query, false, aws, null);
  });
}

async function fromSharedFile(profile: string): Promise<AwsCredentials | null> {
  const file = variable('AWS_SHARED_CREDENTIALS_FILE') || join(homedir(), '.aws', 'credentials');
  const wanted = profile || variable('AWS_PROFILE') || 'default';
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch {
    return null;
  }
  const keys = new Map<string, string>();
  let section = '';
  for (const line of text.split('\n')) {
    section = /^\s*\[(?:profile\s+)?(.*?)\]/.exec(line)?.[1] ?? section;
    const [, key, value] = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (section === wanted && key !== undefined) keys.set(key.toLowerCase(), value ?? '');
  }
  const [accessKey, secretKey] = [keys.get('aws_access_key_id'), keys.get('aws_secret_access_key')];
  if (accessKey === undefined || secretKey === undefined) return null;
  return { accessKey, secretKey, sessionToken: keys.get('aws_session_token') ?? '' };
}

/** As ECS and EKS Pod Identity give it to a container. */
async function fromContainer(aws: AwsModules): Promise<AwsCredentials | null> {
  const relative = variable('AWS_CONTAINER_CREDENTIALS_RELATIVE_URI');
  const full = variable('AWS_CONTAINER_CREDENTIALS_FULL_URI');
  const address = relative === '' ? full : `http://169.254.170.2${relative}`;
  if (!URL.canParse(address)) return null;
  return kept(`container ${address}`, aws, async () => {
    const file = variable('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE');
    const token =
      file === ''
        ? variable('AWS_CONTAINER_AUTHORIZATION_TOKEN')
        : await readSecretFile('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE', file);
    const headers = token === '' ? {} : { authorization: token };
    const answer = await aws.ask({
      url: new URL(address),
      method: 'GET',
      headers,
      body: null,
      secrets: [token],
      isQuestion: true,
    });
    return fromJson(answer.body);
  });
}

const MACHINE = 'http://169.254.169.254/latest';

/** As EC2 gives it to a virtual machine that has a role. */
async function fromMachine(aws: AwsModules): Promise<AwsCredentials | null> {
  if (variable('AWS_EC2_METADATA_DISABLED').toLowerCase() === 'true') return null;
  return kept('machine', aws, async () => {
    const get = async (path: string, token: string): Promise<string> => {
      const headers = { 'x-aws-ec2-metadata-token': token };
      const url = new URL(`${MACHINE}/meta-data/iam/security-credentials/${path}`);
      return (await aws.ask({ url, method: 'GET', headers, body: null, isQuestion: true })).body;
    };
    const { body: token } = await aws.ask({
      url: new URL(`${MACHINE}/api/token`),
      method: 'PUT',
      headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '300' },
      body: Buffer.alloc(0),
      isQuestion: true,
    });
    return fromJson(await get((await get('', token)).trim(), token));
  });
}

interface Temporary {
  readonly credentials: AwsCredentials;
  readonly until: number;
}

async function kept(
  key: string,
  { clock }: AwsModules,
  ask: () => Promise<Temporary>,
): Promise<AwsCredentials> {
  const known = temporary.get(key, clock);
  if (known !== undefined) return known;
  const { credentials, until } = await ask();
  temporary.keep(key, credentials, until - RENEWED_MS_BEFORE);
  return credentials;
}

function fromJson(body: string): Temporary {
  const answer = jsonObject(body) ?? {};
  return temporaryOf((name) => {
    const value = answer[name];
    return typeof value === 'string' ? value : '';
  }, 'Token');
}

/** One request to the Security Token Service, which answers XML. */
async function askSts(
  query: Readonly<Record<string, string>>,
  isFips: boolean,
  { ask, clock, region }: AwsModules,
  own: AwsCredentials | null,
): Promise<Temporary> {
  const url = new URL(`https://${awsHost(isFips ? 'sts-fips' : 'sts', region)}/`);
  const body = Buffer.from(formOf({ ...query, Version: '2011-06-15' }));
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const scope = { region, service: 'sts', atMs: clock.now() };
  const answer = await ask({
    url,
    headers: own === null ? headers : signed({ method: 'POST', url, headers, body }, own, scope),
    body,
    isQuestion: true,
    secrets: own === null ? [query['WebIdentityToken'] ?? ''] : [own.secretKey, own.sessionToken],
  });
  if (answer.status !== 200) {
    throw new UnusableSetting(`sigv4: AWS refuses the role: ${answer.status} ${answer.detail}`);
  }
  const element = (name: string): string =>
    new RegExp(`<${name}>([^<]*)</${name}>`).exec(answer.body)?.[1] ?? '';
  return temporaryOf(element, 'SessionToken');
}

function temporaryOf(value: (name: string) => string, tokenName: string): Temporary {
  const credentials = {
    accessKey: value('AccessKeyId'),
    secretKey: value('SecretAccessKey'),
    sessionToken: value(tokenName),
  };
  const until = Date.parse(value('Expiration'));
  if (credentials.accessKey !== '' && Number.isFinite(until)) return { credentials, until };
  throw new UnusableSetting('sigv4: the answer to the request for credentials has none');
}

/** The host of a service in a region. */
export function awsHost(service: string, region: string): string {
  const isChina = region.startsWith('cn-');
  return `${service}.${region}.amazonaws.com${isChina ? '.cn' : ''}`;
}

/** The body of a request in AWS's query protocol, in the order of the names. */
export function formOf(query: Readonly<Record<string, string>>): string {
  return Object.entries(query)
    .map((pair) => pair.map((text) => awsEncoded(text).replaceAll('%20', '+')).join('='))
    .toSorted()
    .join('&');
}
