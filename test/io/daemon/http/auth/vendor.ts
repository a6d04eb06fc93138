/**
 * A stand-in for the OpenID Connect provider of a vendor. It replaces the server's way out to the provider, so it can have
 * the vendor's real issuer, and no request leaves the process.
 */

import { createHash, createHmac, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { ProviderRequest } from '../../../../../src/io/base/ports/sign-in.ts';
import { WebAccess } from '../../../../../src/io/daemon/app/config/web-access.ts';
import type { WebSettings } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { CLIENT_SECRET, CookieClient } from '../../../../support/provider.ts';
import { receiver } from '../../../../support/scenario-config.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

const ROOT = 'https://tocsin.example.com';
const KEYS = generateKeyPairSync('rsa', { modulusLength: 2048 });
/** The most times that one sign-in may send the browser to the provider. */
const ROUNDS_MAX = 4;

type Claims = Readonly<Record<string, unknown>>;

/** What a provider says about one account. `userInfo` can also be a response that refuses the request. */
export interface Said {
  readonly idToken?: Claims;
  readonly userInfo?: Claims | ((accessToken: string) => Response);
  /** With these claims, the access token is a JSON Web Token. */
  readonly accessToken?: Claims;
}

/** A provider's peculiarities. By default, it accepts every scope, and the client's secret in the form or header. */
export interface Habits {
  /** The issuer in the metadata and in the tokens, if it is not the issuer of the file. */
  readonly issuer?: string;
  readonly metadata?: Claims;
  /** The provider answers `invalid_scope` to any other scope. */
  readonly allowedScopes?: readonly string[];
  /** The only way in which the client may send its secret. With `raw-basic`, the provider does not decode the header. */
  readonly secretWay?: 'post' | 'basic' | 'raw-basic';
  readonly secret?: string;
  /** Whether a request with a refused secret uses up the code. */
  readonly spendsCode?: boolean;
  /** The provider signs ID tokens with HS256 and this secret. */
  readonly signsWith?: string;
}

/** An account, as what the provider says about it for the scopes that the client has asked for. */
export type Account = Said | ((scopes: readonly string[]) => Said);

class Vendor {
  /** The last element of the path of each request from Tocsin. */
  readonly requests: string[] = [];
  /** The scopes of each authorization request. */
  readonly scopes: string[] = [];
  /** All codes and tokens that were issued. */
  readonly issued: string[] = [];
  readonly #habits: Habits;
  readonly #issuer: string;
  readonly #base: string;
  readonly #clientId: string;
  readonly #codes = new Map<string, { readonly said: Said; readonly asked: URLSearchParams }>();
  readonly #accessTokens = new Map<string, Said>();

  constructor({ oidc }: WebSettings, habits: Habits) {
    this.#habits = habits;
    this.#issuer = habits.issuer ?? oidc?.issuer ?? '';
    this.#base = oidc?.issuer.replace(/\/$/, '') ?? '';
    this.#clientId = oidc?.clientId ?? '';
  }

  /** Plays the provider's pages, and returns the query of the callback. */
  authorize({ searchParams: asked }: URL, account: Account): string {
    this.scopes.push(asked.get('scope') ?? '');
    const scopes = asked.get('scope')?.split(' ') ?? [];
    const back = { state: asked.get('state') ?? '', iss: this.#issuer };
    if (scopes.some((scope) => this.#habits.allowedScopes?.includes(scope) === false)) {
      return new URLSearchParams({ ...back, error: 'invalid_scope' }).toString();
    }
    const code = randomUUID();
    this.issued.push(code);
    this.#codes.set(code, {
      asked,
      said: typeof account === 'function' ? account(scopes) : account,
    });
    return new URLSearchParams({ ...back, code }).toString();
  }

  answer(url: URL, request: ProviderRequest): Response {
    this.requests.push(url.pathname.split('/').at(-1) ?? '');
    switch (url.href) {
      case `${this.#base}/.well-known/openid-configuration`:
        return Response.json(this.#metadata());
      case `${this.#base}/keys`:
        return Response.json({ keys: [KEYS.publicKey.export({ format: 'jwk' })] });
      case `${this.#base}/token`:
        return this.#token(request);
      case `${this.#base}/userinfo`: {
        const token = request.headers['authorization']?.slice('Bearer '.length) ?? '';
        const { userInfo } = this.#accessTokens.get(token) ?? {};
        if (typeof userInfo === 'function') return userInfo(token);
        return Response.json({ sub: 'Zq81xKd', ...userInfo });
      }
      default:
        return new Response(null, { status: 404 });
    }
  }

  #metadata(): Claims {
    return {
      issuer: this.#issuer,
      authorization_endpoint: `${this.#base}/authorize`,
      token_endpoint: `${this.#base}/token`,
      userinfo_endpoint: `${this.#base}/userinfo`,
      jwks_uri: `${this.#base}/keys`,
      scopes_supported: ['openid', 'email', 'profile'],
      token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'],
      id_token_signing_alg_values_supported: [
        this.#habits.signsWith === undefined ? 'RS256' : 'HS256',
      ],
      ...this.#habits.metadata,
    };
  }

  #token({ body, headers }: ProviderRequest): Response {
    const form = new URLSearchParams(body ?? '');
    const code = form.get('code') ?? '';
    const grant = this.#codes.get(code);
    const isClient = this.#isClient(form, headers['authorization']);
    if (isClient || this.#habits.spendsCode === true) this.#codes.delete(code);
    const challenge = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url');
    if (grant?.asked.get('code_challenge') !== challenge) {
      return Response.json({ error: 'invalid_grant' }, { status: 400 });
    }
    if (!isClient) return Response.json({ error: 'invalid_client' }, { status: 401 });
    const { asked, said } = grant;
    const iat = Math.floor(Date.now() / 1_000);
    const common = { iss: this.#issuer, sub: 'Zq81xKd', iat, exp: iat + 600 };
    const idToken = this.#jwt({
      ...common,
      aud: this.#clientId,
      nonce: asked.get('nonce'),
      ...said.idToken,
    });
    const accessToken =
      said.accessToken === undefined ? randomUUID() : this.#jwt({ ...common, ...said.accessToken });
    this.issued.push(idToken, accessToken);
    this.#accessTokens.set(accessToken, said);
    return Response.json({ token_type: 'Bearer', access_token: accessToken, id_token: idToken });
  }

  #isClient(form: URLSearchParams, header: string | undefined): boolean {
    const { secret = CLIENT_SECRET, secretWay } = this.#habits;
    const due = `${this.#clientId}:${secret}`;
    if (header === undefined) {
      return (
        (secretWay ?? 'post') === 'post' &&
        `${form.get('client_id')}:${form.get('client_secret')}` === due
      );
    }
    const sent = atob(header.slice('Basic '.length));
    const read = secretWay === 'raw-basic' ? sent : decodeURIComponent(sent.replaceAll('+', ' '));
    return secretWay !== 'post' && read === due;
  }

  #jwt(claims: Claims): string {
    const { signsWith } = this.#habits;
    const text = [{ alg: signsWith === undefined ? 'RS256' : 'HS256' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const signature =
      signsWith === undefined
        ? sign('sha256', Buffer.from(text), KEYS.privateKey)
        : createHmac('sha256', signsWith).update(text).digest();
    return `${text}.${signature.toString('base64url')}`;
  }
}

/** Reads `yaml` as a node reads the file of `--web-config`. */
async function settingsOf(yaml: string): Promise<WebSettings> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeFile(`${folder}/web.yml`, yaml);
  await writeFile(`${folder}/oidc.secret`, `${CLIENT_SECRET}\n`);
  await writeFile(`${folder}/prometheus.token`, 'token-of-prometheus-0123456789');
  const ignore = (): void => undefined;
  const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  return (await WebAccess.open(`${folder}/web.yml`, { clock: new HandClock(0), logger })).settings;
}

export interface Outcome {
  /** The status of the last response of the sign-in, which is 302 if the user is signed in. */
  readonly status: number;
  /** The text of that response, without markup. */
  readonly text: string;
  /** The answer of `GET /tocsin/v1/me` afterwards, or null if that request is refused. */
  readonly me: unknown;
}

/** Starts a server with the web configuration `yaml` and the people ana and ben, in front of a provider. */
export async function openVendorSite(yaml: string, habits: Habits = {}) {
  const web = await settingsOf(yaml);
  const vendor = new Vendor(web, habits);
  const people = ['ana', 'ben'].map((name) => ({
    ...receiver(name),
    isPerson: true as const,
    email: `${name}@example.com`,
  }));
  const openMember = async (): Promise<ApiHarness> => {
    const member = await openHarness(
      { web, externalUrl: ROOT },
      { receivers: [receiver('team'), ...people] },
    );
    member.fetchFromProvider = (url, request) => Promise.resolve(vendor.answer(url, request));
    return member;
  };
  const harness = await openMember();
  /** `memberFor` chooses the server that gets each callback. */
  const signIn = async (
    account: Account,
    memberFor = () => Promise.resolve(harness),
  ): Promise<Outcome> => {
    const browser = new CookieClient();
    let member = harness;
    let response = await browser.fetch(`${harness.url}/login`);
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const location = response.headers.get('location') ?? ROOT;
      if (location.startsWith(ROOT)) break;
      member = await memberFor();
      response = await browser.fetch(
        `${member.url}/login/callback?${vendor.authorize(new URL(location), account)}`,
      );
    }
    const text = (await response.text())
      .replaceAll(/<style>.*?<\/style>|<[^>]*>/gs, ' ')
      .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)));
    const me = await browser.fetch(`${member.url}/tocsin/v1/me`);
    return { status: response.status, text, me: me.ok ? await me.json() : null };
  };
  return { harness, openMember, signIn, vendor, web };
}
