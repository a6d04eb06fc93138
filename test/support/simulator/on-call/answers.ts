/**
 * Simulates the commands behind interactive integrations: answers that a service delivers twice, messages that need no
 * further edit, and connections and tokens that fail and come back. It also opens and closes pages by hand, and
 * asks for the codes that verify a new channel.
 */

import type { Command } from '../../../../src/commands/command.ts';
import { fingerprint, labelsFrom } from '../../../../src/commands/labels.ts';
import { PAGE_ALERT_NAME } from '../../../../src/commands/on-call/pages.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { NodeHandle } from '../../../../src/io/base/ports/node.ts';
import { interactiveIntegrations } from '../../../../src/projections/fold/alerting/answers/interactive.ts';
import { indexOfNotification } from '../../../../src/projections/fold/alerting/answers/messages.ts';
import { entries, get } from '../../../../src/projections/fold/state/store/table.ts';
import { triedCode } from '../../schedules.ts';
import type { SimulatedCluster } from '../cluster.ts';

const PAUSE_MS_MAX = 6_000;
const REPLAY_MS_MAX = 8_000;
const PAGE_MS_MAX = 20_000;
/** An acknowledgement soon expires, so that its replay would have an effect if the cluster took it. */
const ACK_MS = 1_000;

export class Answers {
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #untilMs: number;
  /** True for every second seed. */
  readonly #asksForCodes: boolean;
  #count = 0;

  constructor(cluster: SimulatedCluster, seed: number, untilMs: number) {
    this.#cluster = cluster;
    this.#random = new SeededRandom(seed ^ 0xa25e);
    this.#untilMs = untilMs;
    this.#asksForCodes = seed % 2 === 0;
  }

  /** Acts through a random member, which may be lagging, and schedules the next action. */
  act(): void {
    const { time } = this.#cluster;
    if (time.nowMs > this.#untilMs) return;
    const node = this.#member();
    const config = node?.view().state.config?.command.config;
    const [integration] = config === undefined ? [] : interactiveIntegrations(config).keys();
    if (node !== undefined && integration !== undefined) {
      const problem = this.#random.next() < 0.5 ? 'the token is refused' : null;
      void node.propose([
        { kind: 'connections', connections: [{ integration, integrations: 1, problem }] },
      ]);
      void node.propose([
        {
          kind: 'obstacle',
          integration,
          obstacle: 'invalid-credentials',
          isGone: problem === null,
        },
      ]);
      if (this.#asksForCodes) void node.propose(triedCode('cy'));
      this.#answer(node);
      if (this.#random.next() < 0.2) this.#page(node);
    }
    time.after(1 + this.#random.next() * PAUSE_MS_MAX, () => this.act());
  }

  #answer(node: NodeHandle): void {
    const { state } = node.view();
    const [id] = this.#pick([...entries(state.messages)]) ?? [];
    const row = get(state.notifications, id ?? '');
    if (id === undefined) return;
    if (row === undefined || row.firing.length === 0 || this.#random.next() < 0.3) {
      void node.propose([{ kind: 'edited', edits: [], finished: [id] }]);
      return;
    }
    const before = indexOfNotification(id);
    // `EscalationLaws` reads from the comment which occurrence was meant, and tells answers apart by the fraction.
    const comment = `${before - 1}.${++this.#count}`;
    const terms = { author: 'cy', comment, durationMs: ACK_MS, before };
    const about = { alerts: row.firing, actor: { kind: 'sms', name: 'cy' } } as const;
    const commands: readonly Command[] = [
      { kind: 'answer', id: comment, follows: 1 },
      this.#random.next() < 0.4
        ? { kind: 'escalate', ...about, author: comment, before }
        : { kind: 'ack', ...about, ...terms },
    ];
    void node.propose(commands);
    this.#cluster.time.after(1 + this.#random.next() * REPLAY_MS_MAX, () => {
      void this.#member()?.propose(commands);
    });
  }

  /** Pages the first policy, and closes the page a while later. Some pages are test pages, which end by themselves. */
  #page(node: NodeHandle): void {
    const to = node.view().state.config?.command.config.escalations?.[0]?.name ?? '';
    const id = `page-${++this.#count}`;
    const labels = labelsFrom(Object.entries({ alertname: PAGE_ALERT_NAME, id, to }));
    const test = this.#count % 3 === 0 && { isTest: true as const };
    void node.propose([{ kind: 'page', labels, to, summary: 'help', author: 'cy', ...test }]);
    this.#cluster.time.after(1 + this.#random.next() * PAGE_MS_MAX, () => {
      if (test) return;
      void this.#member()?.propose([{ kind: 'closePage', fingerprint: fingerprint(labels) }]);
    });
  }

  #member(): NodeHandle | undefined {
    return this.#pick(this.#cluster.living())?.process?.node;
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }
}
