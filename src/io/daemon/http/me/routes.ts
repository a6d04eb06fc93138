/** Binds the routes below `/tocsin/v1/me`, and serves the test of a person's own channels. */

import type { Context } from 'hono';
import { counted } from '#base/lib/text/counted.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { integrationKey } from '#commands/config/config.ts';
import { API } from '#service/api/operations.ts';
import { ownTestSchema } from '#service/api/people/me.ts';
import type { ReceiverTestAnswer } from '#service/api/receivers.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { forbidden } from '../tocsin/identity.ts';
import { putChannels, verifyCode } from './change-channels.ts';
import { getChannels, getOverview, ownPerson } from './own-person.ts';

/** The most tests of one person on one member within {@link TEST_WINDOW_MS}, because each SMS and call costs money. */
const TESTS_MAX = 10;
const TEST_WINDOW_MS = 60 * MINUTE_MS;
/** The most tests that run at once, so that tests against a hanging provider cannot use up the sockets. */
const RUNNING_MAX = 16;

export function meRoutes(serve: Serve, modules: HttpModules, settings: () => WebSettings): void {
  const tests = new OwnTests(modules);
  serve(API.me.overview, (c) => getOverview(c, modules, settings().hasAccounts));
  serve(API.me.channels, getChannels);
  serve(API.me.putChannels, putChannels);
  serve(API.me.verify, verifyCode);
  serve(API.me.test, (c) => tests.run(c));
}

class OwnTests {
  readonly #modules: HttpModules;
  /** The tests within the window, oldest first. There are at most {@link TESTS_MAX} for each person. */
  #recent: readonly { readonly person: string; readonly atMs: number }[] = [];
  #running = 0;

  constructor(modules: HttpModules) {
    this.#modules = modules;
  }

  async run(c: Context<HttpEnv>): Promise<Response> {
    const modules = this.#modules;
    const own = forbidden(c, modules, 'testOwnChannels') ?? (await ownPerson(c, modules));
    if (own instanceof Response) return own;
    const asked = ownTestSchema.safeParse(c.get('body')).data;
    if (asked === undefined) return problem(c, 400, 'the body must be {"integration": KEY} or {}');
    const { model, name } = own;
    const keys = model.integrations.map((each) => integrationKey(name, each));
    const integrations = model.integrations.filter(
      (_, i) => (asked.integration ?? keys[i]) === keys[i],
    );
    if (keys.length === 0) return problem(c, 404, 'you have no channel yet: add a channel first');
    if (integrations.length === 0)
      return problem(c, 404, `you have no such channel; your channels: ${keys.join(', ')}`);
    const refused = this.#admit(c, name);
    if (refused !== null) return refused;
    this.#running++;
    try {
      const sent = (await modules.testReceiver({ ...model, integrations }, {})) ?? [];
      return c.json({ receiver: name, sent } satisfies ReceiverTestAnswer);
    } finally {
      this.#running--;
    }
  }

  /** Counts a test and returns null, or returns the response with 429 if a limit is reached. */
  #admit(c: Context<HttpEnv>, person: string): Response | null {
    if (this.#running >= RUNNING_MAX)
      return problem(c, 429, `${RUNNING_MAX} tests are in progress; retry later`);
    const nowMs = this.#modules.clock.monotonicMs();
    this.#recent = this.#recent.filter(({ atMs }) => atMs + TEST_WINDOW_MS > nowMs);
    const own = this.#recent.filter((each) => each.person === person);
    if (own.length < TESTS_MAX) {
      this.#recent = [...this.#recent, { person, atMs: nowMs }];
      return null;
    }
    const waitMs = (own[0]?.atMs ?? nowMs) + TEST_WINDOW_MS - nowMs;
    c.header('Retry-After', String(Math.ceil(waitMs / SECOND_MS)));
    const wait = counted(Math.ceil(waitMs / MINUTE_MS), 'minute');
    return problem(c, 429, `you have sent ${TESTS_MAX} tests within an hour; retry in ${wait}`);
  }
}
