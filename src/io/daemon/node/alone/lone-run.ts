/** One period in which a member is alone: its copy, and the ordinary decider, dispatcher and status poller on that copy. */

import { runInTurns } from '#base/lib/turns.ts';
import type { PagingCopy } from '#base/ports/alone.ts';
import type { KeptView } from '#base/ports/node.ts';
import type { Notifier } from '#base/ports/notifier.ts';
import type { Outcome } from '#commands/notifications/delivery.ts';
import type { HeardInput } from '#decisions/carried/heard.ts';
import type { State } from '#state/state.ts';
import { Decider, type DeciderModules, type DeciderOptions } from '../delivery/decider.ts';
import { Dispatcher, type DispatcherOptions } from '../delivery/dispatcher.ts';
import { StatusPoller } from '../delivery/status-poller.ts';
import { Copy, type CopyModules } from './copy.ts';
import { FirstPages } from './first-pages.ts';
import { HeardInputs } from './hand-over.ts';
import type { Records } from './records.ts';

export type LoneRunOptions = DeciderOptions & DispatcherOptions;

export interface LoneRunModules
  extends
    Omit<CopyModules, 'onChanged' | 'onFolded'>,
    Pick<DeciderModules, 'localTimeIn' | 'logger' | 'nextCronTime' | 'random'> {
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly records: Records;
  /** Whether the member has a leader, or has applied an entry since `index`. A send must not wait for the next tick to learn that. */
  readonly hasSignSince: (index: number) => boolean;
}

export interface LoneRunStart {
  readonly base: KeptView;
  /** The log time at which the member last had a leader. */
  readonly ledAt: number;
  /** The log time at which the member had its last sign of a leader. */
  readonly aloneSince: number;
}

interface Sending {
  readonly pages: FirstPages;
  readonly decider: Decider;
  readonly statusPoller: StatusPoller;
}

export class LoneRun {
  readonly copy: Copy;
  /** The copy as the adapters see it. */
  readonly handle: PagingCopy;
  readonly #options: LoneRunOptions;
  readonly #modules: LoneRunModules;
  readonly #baseIndex: number;
  readonly #startedAt: number;
  readonly #heard: HeardInputs;
  /** Resolves to the state of the copy before its first input. */
  readonly #opened: Promise<State>;
  #sending: Sending | null = null;
  #phase: 'listening' | 'paging' | 'over' = 'listening';

  constructor(
    options: LoneRunOptions,
    { aloneSince, base, ledAt }: LoneRunStart,
    modules: LoneRunModules,
  ) {
    this.#options = options;
    this.#modules = modules;
    this.#baseIndex = base.index;
    this.#startedAt = modules.time().at;
    this.#heard = new HeardInputs(base.state.alerts);
    const copy = new Copy(base, {
      ...modules,
      onFolded: ({ batch, transitions }) => {
        this.#heard.folded(batch, transitions, copy.state);
        this.#sending?.pages.folded(transitions);
      },
      onChanged: () => this.#sending?.decider.wake(),
    });
    this.copy = copy;
    this.handle = {
      aloneSince,
      view: () => copy.view(),
      propose: (commands) => copy.propose(commands),
      offer: (readings) => copy.offer(readings),
    };
    this.#opened = copy.open(options.node, ledAt);
    this.#opened.catch(modules.onError);
  }

  isPaging(): boolean {
    return this.#phase === 'paging' && !this.#modules.hasSignSince(this.#baseIndex);
  }

  get hasBegunPaging(): boolean {
    return this.#phase === 'paging';
  }

  beginPaging(): void {
    this.#phase = 'paging';
    this.#opened.then((before) => this.#send(before)).catch(this.#modules.onError);
  }

  tick(): void {
    this.#sending?.statusPoller.tick();
  }

  /** Starts no further page. Resolves to the last state of the copy, and to what the copy has heard. */
  async end(): Promise<readonly [State, HeardInput]> {
    // Before paging began, the readings were also queued for the log.
    const hasOwnReadings = this.#phase === 'paging';
    this.#phase = 'over';
    this.#sending?.decider.stop();
    this.#sending?.statusPoller.pause();
    await this.copy.drop();
    const { ended, failures, pushedAt } = this.#heard;
    const since = this.#startedAt;
    const index = this.#baseIndex;
    const hasReading = (id: number): boolean => hasOwnReadings && this.copy.guard.hasHeard(id);
    return [this.copy.state, { since, index, ended, failures, pushedAt, hasReading }];
  }

  async #send({ alerts, groups, notifications }: State): Promise<void> {
    const { copy } = this;
    const options = this.#options;
    const modules = this.#modules;
    const state = (): State => copy.state;
    const isPaging = (): boolean => this.isPaging();
    const now = (): number => Math.max(copy.view().at, modules.time().at);
    const pages = new FirstPages(
      {
        node: options.node,
        copyId: `alone-${this.#startedAt}`,
        before: { alerts, groups, notifications },
      },
      { records: modules.records, state, isPaging },
    );
    const report = (outcomes: readonly Outcome[]): void => void copy.append(outcomes);
    const shared = { ...modules, state, now, report };
    const dispatcher = new Dispatcher(options, {
      ...shared,
      notifiers: pages.wrap(modules.notifiers),
      seriesId: (name) => copy.seriesId(name),
      confirmLeadership: () => Promise.resolve({ isFresh: isPaging }),
      onConnect: () => undefined,
    });
    const statusPoller = new StatusPoller({
      ...shared,
      report: (outcomes) => {
        for (const outcome of outcomes) pages.settled(outcome);
        report(outcomes);
      },
    });
    const decider = new Decider(options, {
      ...shared,
      dispatcher,
      appliedAt: () => copy.view().at,
      propose: (commands, attempts) => copy.append(commands, attempts),
    });
    // The last leader may have begun attempts whose outcome this member does not know. They are made again.
    const interrupted = await runInTurns(modules.clock, dispatcher.interruptedOutcomes());
    await Promise.all(interrupted.map((outcome) => copy.append([outcome])));
    if (this.#phase !== 'paging') return;
    this.#sending = { pages, decider, statusPoller };
    decider.start(0);
  }
}
