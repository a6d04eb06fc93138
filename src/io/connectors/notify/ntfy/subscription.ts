/**
 * Receives presses of the button Acknowledge by subscribing to the cluster's answer topic, which needs only an outgoing
 * connection.
 *
 * The subscription is one long response, and not a series of polls, because ntfy counts each request against the same
 * rate limit as the pages. It begins with the messages that ntfy has cached, so a new leader also gets the presses that
 * were made while the cluster had no leader.
 */

import { HttpClientError } from '#base/http-client/errors.ts';
import { Canceller } from '#base/lib/cancellation.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { pause } from '#base/lib/time/within.ts';
import type { ConnectionModules, Interactive } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import { attemptOverHttp, readUrl } from '../http-integration.ts';
import type { IntegrationContext } from '../integration.ts';
import type { NtfySettings } from './schema.ts';

/** An older press is left out, because its author may no longer be working on the alert. */
const PRESS_AGE_MAX = '1h';

/**
 * How long the server may be silent before the subscription is renewed: at first, and once the subscription is open.
 * By default, ntfy sends a line every 45 seconds.
 */
const SILENCE_MS_MAX = { opening: 10_000, open: 100_000 };

/** A subscription is renewed after this long, even if it works. The HTTP client also ends it after 1 MiB. */
const SUBSCRIPTION_MS_MAX = 3_600_000;

/** The least time between the starts of two subscriptions, if a server or proxy ends each at once. It protects the rate limit. */
const RENEWAL_MS_MIN = 15_000;

export function subscription(context: IntegrationContext): Interactive<NtfySettings> {
  return {
    runsOn: 'leader',
    connectionOf: async ({ api_url: server }) => server,
    listen: (settings, modules, signal) => new Subscriber(settings, modules, context).run(signal),
  };
}

/** Returns the URL of a topic. A proxy may serve ntfy below a path. */
export function topicUrl(server: string, topic: string): string {
  return `${server.replace(/\/+$/, '')}/${topic}`;
}

/** Subscribes again and again, until a subscription fails. */
class Subscriber {
  readonly #settings: NtfySettings;
  readonly #modules: ConnectionModules;
  readonly #context: IntegrationContext;
  /** Where the next subscription begins: after the message with this id, or at first with the messages of this age. */
  #since = PRESS_AGE_MAX;
  #hasUncommittedPress = false;

  constructor(settings: NtfySettings, modules: ConnectionModules, context: IntegrationContext) {
    this.#settings = settings;
    this.#modules = modules;
    this.#context = context;
  }

  async run(signal: Cancellation): Promise<string> {
    const { clock } = this.#context;
    while (!signal.aborted) {
      const renewAt = clock.monotonicMs() + RENEWAL_MS_MIN;
      const problem = await this.#subscribe(signal);
      if (this.#hasUncommittedPress) return 'the cluster could not commit a press';
      if (problem !== null) return problem;
      await pause(Math.max(0, renewAt - clock.monotonicMs()), signal, clock).catch(() => undefined);
    }
    return 'the subscription is no longer needed';
  }

  /** Hands in the presses of one subscription. Resolves to why it could not be opened, or to null if it was open. */
  async #subscribe(signal: Cancellation): Promise<string | null> {
    const { clock } = this.#context;
    const { api_url: server, http_config } = this.#settings;
    const topic = this.#modules.answerTopic();
    if (topic === undefined) return 'the cluster has no key for answers yet';
    const ends = new Canceller(signal);
    const onSilence = (): void => ends.abort(new HttpClientError('the server is silent'));
    let cancelWatch = clock.after(SILENCE_MS_MAX.opening, onSilence);
    let isOpen = false;
    let unfinishedLine = '';
    let handedIn = Promise.resolve();
    const handIn = async (id: string, token: string): Promise<void> => {
      if (signal.aborted) return;
      const { result } = await this.#modules.publishedToken(token);
      this.#since = id;
      if (result !== 'unavailable') return;
      // The node listens again after a pause, and ntfy then repeats the press from its cache.
      this.#hasUncommittedPress = true;
      ends.abort();
    };
    const onBody = (piece: Buffer): void => {
      cancelWatch();
      cancelWatch = clock.after(SILENCE_MS_MAX.open, onSilence);
      // Ids and tokens are ASCII, so a character that is split between two pieces does no harm.
      const lines = (unfinishedLine + piece.toString('latin1')).split('\n');
      unfinishedLine = lines.pop() ?? '';
      for (const line of lines) {
        const { event, id, message } = jsonObject(line) ?? {};
        if (event === 'open') {
          isOpen = true;
          this.#modules.onUp();
        } else if (event === 'message' && typeof id === 'string' && typeof message === 'string') {
          handedIn = handedIn.then(() => handIn(id, message));
        }
      }
    };
    const request = {
      method: 'GET',
      headers: { 'accept-encoding': 'identity' },
      body: null,
      secrets: [topic],
      isQuery: true,
      onBody,
    } as const;
    const since = encodeURIComponent(this.#since);
    const { detail, status } = await attemptOverHttp(
      {
        integration: server,
        settings: { http_config, timeout_ms: SUBSCRIPTION_MS_MAX },
        confirm: async () => ({ isFresh: () => true }),
        url: () => readUrl('api_url', `${topicUrl(server, topic)}/json?since=${since}`, undefined),
        converse: (ask) => ask(request).then(() => ({ result: 'rejected' })),
      },
      this.#context,
      ends,
    );
    cancelWatch();
    await handedIn;
    ends.release();
    return isOpen ? null : reasonOf(status, detail);
  }
}

/** Returns why a subscription could not be opened, with the fix if it is known. */
function reasonOf(status: number, detail: string): string {
  if (status === 401 || status === 403)
    return `the ntfy server refuses the topic for answers (${status}); let everybody read and write the topics tocsin-answers-*, or give the channel a token and Tocsin an --external-url that phones can reach`;
  if (status === 200) return 'the answer is no subscription of ntfy; check api_url';
  // The detail is worded for a notification, where it matters whether the receiver has got the request.
  return `cannot read the topic for answers: ${detail.replace('may have taken it', 'did not answer')}`;
}
