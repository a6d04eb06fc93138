/** Serves `POST /tocsin/v1/receivers/:name/test`, which sends a test notification to the integrations of a receiver. */

import type { Context } from 'hono';
import { receiverTestSchema, type ReceiverTestAnswer } from '#service/api/receivers.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { validatedDraft } from './definition-changes.ts';

type Modules = Pick<HttpModules, 'definitions' | 'node' | 'testReceiver'>;

/** Runs one test at a time, so that repeated tests against a hanging receiver cannot use up the sockets. */
export class ReceiverTests {
  readonly #modules: Modules;
  #isRunning = false;

  constructor(modules: Modules) {
    this.#modules = modules;
  }

  async run(c: Context<HttpEnv>): Promise<Response> {
    const parsed = receiverTestSchema.safeParse(c.get('body'));
    if (!parsed.success)
      return problem(
        c,
        400,
        'the body must be {"labels": {NAME: VALUE}} or {}, optionally with "definition" and "kind"',
      );
    const receiver = c.req.param('name') ?? '';
    const { definition: value, kind = 'receivers', labels = {} } = parsed.data;
    const draft =
      value && (await validatedDraft(c, this.#modules, { kind, name: receiver, value }));
    if (draft instanceof Response) return draft;
    if (this.#isRunning) {
      return problem(c, 429, 'another test is in progress; retry later');
    }
    this.#isRunning = true;
    try {
      const sent = await this.#modules.testReceiver(draft?.model.receivers ?? receiver, labels);
      if (sent === null) return problem(c, 404, this.#unknown(receiver));
      return c.json({ receiver, sent } satisfies ReceiverTestAnswer);
    } finally {
      this.#isRunning = false;
    }
  }

  #unknown(receiver: string): string {
    const receivers = this.#modules.node.view().state.config?.command.config.receivers ?? [];
    const names = receivers.slice(0, 20).map(({ name }) => name);
    return `unknown receiver ${receiver}; receivers: ${names.join(', ')}`;
  }
}
