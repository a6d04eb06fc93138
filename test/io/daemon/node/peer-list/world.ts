/** Nodes with a list of peers and without a log, on virtual time. */

import { SeededRandom } from '../../../../../src/io/base/lib/seeded-random.ts';
import type { PeerListNetwork, Verdict } from '../../../../../src/io/base/ports/peer-list.ts';
import type {
  PeerListFacts,
  PeerListOptions,
} from '../../../../../src/io/daemon/node/peer-list/options.ts';
import { PeerList } from '../../../../../src/io/daemon/node/peer-list/peer-list.ts';
import { VirtualClock } from '../../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../../support/simulator/virtual-time.ts';

export interface Setup extends Partial<
  Pick<PeerListOptions, 'expect' | 'forcesRecovery' | 'label' | 'mergesInto'>
> {
  readonly clusterId?: string;
  /** The other members of its cluster, a letter each. */
  readonly others?: string;
  readonly hasLeader?: boolean;
  readonly removed?: string;
  readonly wantedList?: readonly string[];
}

interface Host {
  readonly list: PeerList;
  readonly store: { facts: PeerListFacts };
  readonly log: string[];
  hasLeader: boolean;
  founds: boolean;
  verdict: Verdict | null;
}

/** A node is a letter, and listens at `LETTER:1`; longer hosts are names. */
export class World {
  readonly time = new VirtualTime();
  readonly hosts = new Map<string, Host>();
  readonly #clock = new VirtualClock({ epochMs: 0 }, { time: this.time });
  readonly #random: SeededRandom;
  /** The addresses of a name, as a node sees them. */
  resolve: (name: string, by: string) => readonly string[] = () => [];

  constructor(seed = 1) {
    this.#random = new SeededRandom(seed);
  }

  start(id: string, listed: string, setup: Setup = {}): Host {
    const { clusterId = null, hasLeader = false, others = '', removed = '', wantedList } = setup;
    const members = others.split('').map((nodeId) => ({ nodeId, address: `${nodeId}:1` }));
    const store = {
      facts: { clusterId, others: members, wantedList } as PeerListFacts,
      change: (changes: Partial<PeerListFacts>) => {
        store.facts = { ...store.facts, ...changes };
        return Promise.resolve();
      },
    };
    const log: string[] = [];
    const write = (message: string, fields?: object): void =>
      void log.push(`${message} ${JSON.stringify(fields)}`);
    const self = { nodeId: id, name: id, peerAddress: `${id}:1`, httpAddress: '', clusterId: '' };
    const addresses = listed.split(' ').flatMap((host) => (host === '' ? [] : [`${host}:1`]));
    const list = new PeerList(
      {
        expect: 'listed',
        forcesRecovery: false,
        ...setup,
        addresses,
        isShadow: false,
        self: () => self,
      },
      {
        clock: this.#clock,
        random: this.#random,
        logger: { debug: write, info: write, warn: write, error: write },
        network: this.#network(id),
        store,
      },
    );
    const host: Host = {
      list,
      store,
      log,
      hasLeader,
      founds: false,
      verdict: null,
    };
    this.hosts.set(`${id}:1`, host);
    const { signal } = new AbortController();
    const run = async (): Promise<void> => {
      if (clusterId === null) {
        const found = await list.find(signal);
        await store.change({ clusterId: found.clusterId });
        Object.assign(host, { founds: found.founds, hasLeader: true });
      } else if (!hasLeader) host.verdict = await list.beforeStart(signal);
      const node = {
        status: () => ({ leader: host.hasLeader ? id : null }),
        refusalFor: (asker: string) => (removed.split('').includes(asker) ? 'removed' : null),
      };
      host.verdict ??= await list.watch(node, signal);
    };
    void run();
    return host;
  }

  founders(): number {
    return [...this.hosts.values()].filter(({ founds }) => founds).length;
  }

  #network(id: string): PeerListNetwork {
    // An address without a node drops packets.
    const reach = (address: string): Promise<Host | undefined> =>
      new Promise((resolve) => {
        const ms = this.hosts.has(address) ? 1 + this.#random.next() * 50 : 3_000;
        this.#clock.after(ms, () => resolve(ms < 3_000 ? this.hosts.get(address) : undefined));
      });
    return {
      resolve: (address) => {
        const name = address.slice(0, -2);
        const hosts = name.length === 1 ? null : this.resolve(name, id);
        return Promise.resolve(hosts?.map((host) => `${host}:1`) ?? null);
      },
      survey: async (address, { nodeId }) => {
        const host = await reach(address);
        if (host === undefined) return { ok: false, problem: 'timeout' };
        return { ok: true, answer: host.list.answer(nodeId) };
      },
      askToBootstrap: async (address, request) =>
        (await reach(address))?.list.vote(request) ?? null,
      askToJoin: async (address, applicant) => {
        const host = await reach(address);
        if (host?.hasLeader !== true) return { ok: false, code: 'retry', message: 'no leader' };
        const message = await host.list.refusalOf(applicant);
        if (message !== null) return { ok: false, code: 'refused', message };
        return { ok: true, clusterId: host.store.facts.clusterId ?? '' };
      },
    };
  }
}
