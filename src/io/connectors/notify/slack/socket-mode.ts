/**
 * Receives presses of Slack's buttons by Socket Mode, which needs only outgoing connections.
 *
 * Every member keeps a socket, and Slack sends each press to any one socket. Slack does not repeat a press, and shows
 * an error unless the envelope is confirmed within 3 s. So the envelope is confirmed at once, and the outcome follows
 * in a message that only the person who pressed can see.
 */

import type { Route } from '#base/http-client/connection.ts';
import { problemOf } from '#base/http-client/errors.ts';
import { readHttpSettings } from '#base/http-client/settings.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import type { ConnectionModules, Interactive } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import { callService, HAND_IN_MS_MAX, handIn, textOf, type Fields } from '../chat-buttons.ts';
import { readUrl } from '../http-integration.ts';
import { readSecret, UnusableSetting } from '../http-settings.ts';
import type { IntegrationContext } from '../integration.ts';
import { tryBotToken, watchBotToken } from './bot-token.ts';
import { escapeText, pressOf, type SlackPress } from './buttons.ts';
import { obstacleOfError } from './obstacles.ts';
import type { SlackSettings } from './schema.ts';
import { connectForSocket, openSocket } from './socket.ts';

/** The time limit for one call of Slack's API, and for the `hello` that a new socket begins with. */
const CALL_MS_MAX = 10_000;

/** Beyond this many presses in progress, an envelope is not confirmed, so that Slack shows the person an error. */
const PRESSES_MAX = 100;

/** How long a socket stays open after Slack has announced its end. Slack itself closes it after about 10 s. */
const RETIRED_MS_MAX = 15_000;

/** If Slack replaces more sockets than this within a minute, the connection counts as failed, and the node pauses. */
const RENEWALS_PER_MINUTE_MAX = 5;

const NEW_TOKEN = 'set socket_token to an app-level token (xapp-…) with connections:write';

/** The fix for each error of `apps.connections.open` that a user can fix. */
const FIXES = new Map<unknown, string>([
  ['invalid_auth', NEW_TOKEN],
  ['not_authed', NEW_TOKEN],
  ['not_allowed_token_type', NEW_TOKEN],
  ['missing_scope', NEW_TOKEN],
  ['token_revoked', NEW_TOKEN],
  ['token_expired', NEW_TOKEN],
]);

/** The reasons of a `disconnect` frame after which a new socket would not help. */
const FINAL_DISCONNECTS = new Map<unknown, string>([
  ['link_disabled', 'Socket Mode is off; turn it on in the settings of the Slack app'],
  [
    'too_many_websockets',
    'the Slack app already has 10 sockets; give this cluster a Slack app of its own',
  ],
]);

export function socketMode(context: IntegrationContext): Interactive<SlackSettings> {
  return {
    runsOn: 'members',
    // Slack allows about 50 calls of `chat.update` a minute. New messages have a separate limit.
    editPace: { per: 'connection', everyMs: 1_300, burst: 3, isShared: false },
    connectionOf: async (settings) =>
      JSON.stringify([settings.app_url, await readSocketToken(settings)]),
    listen: (settings, modules, signal) => new Listener(settings, modules, context).run(signal),
    check: async (settings, _externalUrl, signal) => {
      try {
        const { route, url } = await requestSocket(settings, context, signal);
        // No WebSocket is started, because Slack would send presses to it.
        (await connectForSocket(url, route, context.clock, signal)).destroy();
        return null;
      } catch (error) {
        return reasonOf(error);
      }
    },
  };
}

/** Listens on one socket after another, until a socket fails. */
class Listener {
  readonly #settings: SlackSettings;
  readonly #modules: ConnectionModules;
  readonly #context: IntegrationContext;
  #pressCount = 0;

  constructor(settings: SlackSettings, modules: ConnectionModules, context: IntegrationContext) {
    this.#settings = settings;
    this.#modules = modules;
    this.#context = context;
  }

  async run(signal: Cancellation): Promise<string> {
    const ends = new Canceller(signal);
    let renewals: readonly number[] = [];
    const parts = [this.#settings, this.#modules, this.#context] as const;
    void watchBotToken(...parts, ends);
    try {
      while (renewals.length <= RENEWALS_PER_MINUTE_MAX) {
        const failure = await this.#useSocket(ends);
        if (failure !== null) return failure;
        const now = this.#context.clock.monotonicMs();
        renewals = [...renewals.filter((at) => now - at < 60_000), now];
      }
      return 'Slack ends each new socket at once';
    } catch (error) {
      // If the app was deleted, its bot token is revoked too.
      if (error instanceof NoSocket && obstacleOfError(error.cause) === 'invalid-credentials')
        await tryBotToken(...parts, signal);
      return reasonOf(error);
    } finally {
      ends.abort();
      ends.release();
    }
  }

  /**
   * Opens a socket, and resolves to the reason why it failed. Resolves to null if Slack asks for a new socket. The old
   * socket then stays open for a while, so that no press is lost in between.
   */
  async #useSocket(signal: Cancellation): Promise<string | null> {
    const { clock } = this.#context;
    const { route, url } = await requestSocket(this.#settings, this.#context, signal);
    const ends = new Canceller(signal);
    return new Promise((resolve, reject) => {
      let cancelTimer = clock.after(CALL_MS_MAX, () => {
        resolve(`${url.host} has not greeted the socket within ${CALL_MS_MAX / 1_000} s`);
      });
      let isRetired = false;
      const release = (): void => {
        cancelTimer();
        ends.release();
      };
      const onFrame = (frame: Fields, send: (frame: object) => void): void => {
        if (frame['type'] === 'hello' && !isRetired) {
          cancelTimer();
          this.#modules.onUp();
        } else if (frame['type'] === 'disconnect' && !isRetired) {
          isRetired = true;
          cancelTimer();
          cancelTimer = clock.after(RETIRED_MS_MAX, () => ends.abort());
          resolve(FINAL_DISCONNECTS.get(frame['reason']) ?? null);
        } else this.#takeEnvelope(frame, send);
      };
      const onEnd = (reason: string): void => {
        release();
        resolve(reason);
      };
      openSocket(url, route, { clock, onFrame, onEnd }, ends).catch((error: Error) => {
        release();
        reject(error);
      });
    });
  }

  #takeEnvelope(frame: Fields, send: (frame: object) => void): void {
    const id = textOf(frame['envelope_id']);
    if (id === undefined || this.#pressCount >= PRESSES_MAX) return;
    send({ envelope_id: id });
    const press = pressOf(frame);
    if (press === null) return;
    this.#pressCount += 1;
    void this.#answer(press)
      .catch(reasonOf)
      .then((problem) => {
        this.#pressCount -= 1;
        if (problem === null) return;
        this.#modules.logger.warn('reply to a press not delivered', { service: 'slack', problem });
      });
  }

  /** Hands in a press and tells the person the outcome. Resolves to why they could not be told, or else to null. */
  async #answer({ responseUrl, ...press }: SlackPress): Promise<string | null> {
    const settings = this.#settings;
    const context = this.#context;
    const { clock } = context;
    // Slack does not send this press again, so the work goes on even if the connection ends meanwhile.
    const never = new Canceller();
    const deadline = clock.monotonicMs() + HAND_IN_MS_MAX;
    const reply = await handIn(press, this.#modules, { clock, deadline }, never);
    if (reply.result === 'repeated' && !reply.wasRetried) return null;
    const message = { text: escapeText(reply.text), mrkdwn: false };
    const call = { timeoutMs: CALL_MS_MAX, secrets: [press.value] };
    const apiUrl = await readUrl('app_url', settings.app_url, undefined);
    const url = URL.parse(responseUrl ?? '');
    let problem = 'the press names neither a channel nor a response_url at Slack';
    if (url !== null && isAtSlack(url, apiUrl)) {
      const body = { ...message, response_type: 'ephemeral', replace_original: false };
      const http = withoutCredentials(settings);
      const { detail, status } = await callService({ ...call, url, body }, http, context, never);
      if (status === 200) return null;
      problem = detail;
    }
    if (press.receipt === undefined) return problem;
    const { detail, fields } = await callService(
      {
        ...call,
        isRepeatedOnce: true,
        url: new URL('chat.postEphemeral', apiUrl),
        token: await readSecret('app_token', settings.app_token, settings.app_token_file),
        body: { ...message, channel: press.receipt['channel'], user: press.userId },
      },
      settings,
      context,
      never,
    );
    return fields['ok'] === true ? null : detail;
  }
}

/** Whether a URL from a press is at the host of the API or below it, as `hooks.slack.com` is below `slack.com`. */
function isAtSlack(url: URL, apiUrl: URL): boolean {
  return url.protocol === apiUrl.protocol && `.${url.hostname}`.endsWith(`.${apiUrl.hostname}`);
}

/**
 * Returns the HTTP settings for Slack's other hosts. They keep the proxy and TLS, but not the credentials, the headers
 * and the server name, which are meant for the host of `app_url` alone.
 */
function withoutCredentials({
  http_config: http,
}: SlackSettings): Pick<SlackSettings, 'http_config'> {
  const { no_proxy, proxy_connect_header, proxy_from_environment, proxy_url, tls_config } = http;
  return {
    http_config: {
      no_proxy,
      proxy_connect_header,
      proxy_from_environment,
      proxy_url,
      tls_config: tls_config && { ...tls_config, server_name: undefined },
      follow_redirects: false,
    },
  };
}

/** Thrown if Slack gives no URL for a socket. The message says why, and contains no secret. The cause is Slack's error. */
class NoSocket extends Error {}

/** Asks Slack for the URL of a new socket. The result has the scheme `http` or `https`, and is a secret. */
async function requestSocket(
  settings: SlackSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<{ readonly url: URL; readonly route: Route }> {
  const apiUrl = await readUrl('app_url', settings.app_url, undefined);
  const { detail, fields } = await callService(
    {
      url: new URL('apps.connections.open', apiUrl),
      token: await readSocketToken(settings),
      body: {},
      timeoutMs: CALL_MS_MAX,
    },
    settings,
    context,
    signal,
  );
  if (fields['ok'] !== true) {
    const fix = FIXES.get(fields['error']);
    throw new NoSocket(
      fix === undefined
        ? `apps.connections.open failed: ${detail}`
        : `Slack refuses the socket_token (${String(fields['error'])}); ${fix}`,
      { cause: fields['error'] },
    );
  }
  const url = URL.parse((textOf(fields['url']) ?? '').replace(/^ws/, 'http'));
  if (url === null || url.hash !== '' || !['https:', apiUrl.protocol].includes(url.protocol)) {
    throw new NoSocket('apps.connections.open gave no wss URL; check app_url');
  }
  const http = url.hostname === apiUrl.hostname ? settings : withoutCredentials(settings);
  return { url, route: (await readHttpSettings(http.http_config)).route };
}

async function readSocketToken(settings: SlackSettings): Promise<string> {
  const token = await readSecret('socket_token', settings.socket_token, settings.socket_token_file);
  if (token === '') throw new UnusableSetting(`socket_token: is empty; ${NEW_TOKEN}`);
  return token;
}

function reasonOf(error: unknown): string {
  if (error instanceof NoSocket || error instanceof UnusableSetting) return error.message;
  return `cannot open the socket to Slack: ${problemOf(error)}`;
}
