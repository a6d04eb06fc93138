/** Shards and their notifying cluster as real nodes. Each has its own virtual time, and all advance in step. */

import type { Command } from '../../../../../src/commands/command.ts';
import type { Config } from '../../../../../src/commands/config/config.ts';
import type { PushedAlert } from '../../../../../src/commands/input/alerts.ts';
import { labelsFrom, labelValue } from '../../../../../src/commands/labels.ts';
import {
  announcementSchema,
  SENDER_HEADER,
} from '../../../../../src/io/base/ports/announcement.ts';
import type {
  Delivery,
  DeliveryResult,
  Notifier,
} from '../../../../../src/io/base/ports/notifier.ts';
import { batchesOf, bodyOf } from '../../../../../src/io/connectors/notify/forward/bodies.ts';
import {
  movedSeries,
  shouldAsk,
} from '../../../../../src/io/service/queries/shards/moved-series.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { span } from '../../../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../../../support/simulator/builds.ts';
import type { VirtualTime } from '../../../../support/simulator/virtual-time.ts';
import { threeMembers } from '../../../../system/sim/cluster-by-hand.ts';
import { configOf } from '../../../config/reading.ts';
import { World } from '../world.ts';

export const NOTIFYING = `
route: {receiver: team, group_by: [alertname], group_wait: 2s, group_interval: 5s}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`;
/** A refresh every 4 s, an announcement every second, and a lease of 30 s. */
export const FORWARDING = `
route: {receiver: up, repeat_interval: 4s}
receivers: [{name: up, forward_configs: [{urls: ['http://127.0.0.1:9/secret-path']}]}]
`;
const STEP_MS = 250;
const LOST: DeliveryResult = { result: 'retry', status: 503, detail: '' };

type Posted = Record<'startsAt' | 'endsAt' | 'generatorURL', string> &
  Record<'labels' | 'annotations', Record<string, string>>;

export class Tier {
  readonly target = new World({ config: configOf(NOTIFYING) });
  /** Whether requests of shards are lost. */
  isCut = false;
  /** How many ends shards have pushed. */
  ends = 0;
  readonly #times: VirtualTime[] = [];

  readonly #notifier: Notifier = {
    type: 'forward',
    send: () => Promise.reject(new Error('attempts go through the forwarder')),
    probe: () => Promise.resolve(true),
    forward: (_, forwarding) => {
      this.ends += forwarding.alerts.filter(({ resolved }) => resolved).length;
      const alerts = runToCompletion(batchesOf(forwarding)).flatMap((batch) => {
        const text = Buffer.from(bodyOf(batch, this.target.clock.now())).toString();
        return (JSON.parse(text) as Posted[]).map((each) => pushedOf(each));
      });
      return this.#deliver(forwarding, { kind: 'alerts', source: 'Tocsin', alerts });
    },
    post: async (_, posting) => {
      const query = new URLSearchParams(posting.headers?.[SENDER_HEADER]);
      const fields = { ...Object.fromEntries(query), shards: query.getAll('of') };
      const announcement = announcementSchema.parse(fields);
      const { moved, name, signal, ...terms } = announcement;
      const sent = await this.#deliver(posting, { kind: 'sender', sender: name, signal, terms });
      if (sent.result === 'delivered' && moved !== undefined) {
        const answer = runToCompletion(movedSeries(this.target.node.view(), announcement, moved));
        posting.onAnswer?.(JSON.stringify(answer));
      } else if (sent.result === 'delivered' && shouldAsk(this.target.state, announcement)) {
        posting.onAnswer?.(JSON.stringify({ series: [], next: null, shouldAsk: true }));
      }
      return sent;
    },
  };

  async start(): Promise<this> {
    await this.target.start();
    return this;
  }

  async shard(text: string): Promise<World> {
    const world = new World({ config: configOf(text), notifiers: [this.#notifier] });
    await world.start();
    this.#times.push(world.time);
    return world;
  }

  /** Nothing arrives while it forms. */
  async threeMembers(config: Config): ReturnType<typeof threeMembers> {
    this.isCut = true;
    const notifiers = [this.#notifier];
    const formed = await threeMembers({ seed: 1, config, founder: NEWEST_BUILD, notifiers });
    await this.target.time.runUntil(formed.cluster.time.nowMs);
    this.#times.push(formed.cluster.time);
    this.isCut = false;
    return formed;
  }

  async wait(text: string): Promise<void> {
    for (let ms = 0; ms < span(text); ms += STEP_MS) {
      for (const time of [...this.#times, this.target.time]) await time.run(STEP_MS);
    }
  }

  /** At the target: `firing Cpu`, `held Cpu`, `expired Cpu`. */
  get story(): readonly string[] {
    return this.target.transitions.flatMap((transition) => {
      if (
        transition.kind !== 'firing' &&
        transition.kind !== 'held' &&
        transition.kind !== 'resolved'
      )
        return [];
      const what = transition.kind === 'resolved' ? transition.cause : transition.kind;
      return `${what} ${labelValue(transition.labels, 'alertname')}`;
    });
  }

  get firing(): readonly string[] {
    return [...entries(this.target.state.alerts)]
      .flatMap(([, { labels, resolved }]) => (resolved ? [] : labelValue(labels, 'alertname')))
      .sort();
  }

  async #deliver(
    { confirm }: Pick<Delivery, 'confirm'>,
    command: Command,
  ): Promise<DeliveryResult> {
    if (!(await confirm()).isFresh() || this.isCut) return LOST;
    const { ok } = await this.target.node.propose([command]);
    return ok ? { result: 'delivered', status: 200, detail: '' } : LOST;
  }
}

function pushedOf(posted: Posted): PushedAlert {
  return {
    labels: labelsFrom(Object.entries(posted.labels)),
    annotations: labelsFrom(Object.entries(posted.annotations)),
    startsAt: Date.parse(posted.startsAt),
    endsAt: Date.parse(posted.endsAt),
    generatorUrl: posted.generatorURL,
  };
}
