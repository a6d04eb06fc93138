/** Reports one trouble while etcd is unreachable or refuses this node, however many activities are affected. */

import type { Clock } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';

/** An activity that sends requests to etcd from time to time. */
export interface Activity {
  readonly failed: (error: unknown) => void;
  readonly worked: () => void;
  /** Ends the activity. The results of its running requests are then ignored. */
  readonly ended: () => void;
}

export interface OutageOptions {
  readonly hosts: readonly string[];
  /** How long etcd must have failed before that is a trouble. */
  readonly troubleAfterMs: number;
}

/** The errors that have a remedy of their own. The first match applies. */
const REFUSALS = [
  {
    error: /authentication failed|user name is empty|permission denied|auth token/,
    what: 'refuses the user of this node',
    remedy:
      'Check that the user exists in etcd, and may read and write the keys below /tocsin/. If the user or the password in --etcd is wrong, correct it and restart this node.',
  },
  {
    error: /certificate|_CERT|\b(?:ssl|tls)\b|--etcd-/i,
    what: 'has no TLS connection with this node',
    remedy:
      "Check that --etcd-ca has the CA of etcd, that etcd's certificate names the host in --etcd, and that etcd accepts --etcd-cert. Changed files take effect without a restart.",
  },
];

const NO_ANSWER = {
  what: 'does not answer',
  remedy:
    'Start etcd, or repair the network. Check the URLs in --etcd, and --etcd-cert if etcd asks for a client certificate.',
};

/** etcd counts as unreachable while any activity is failing. */
export class Outage {
  readonly #options: OutageOptions;
  readonly #clock: Clock;
  /** The latest error of each failing activity. */
  readonly #failing = new Map<Activity, string>();
  /** When the present outage began, on both clocks. */
  #since = { at: 0, atMs: 0 };

  constructor(options: OutageOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  activity(): Activity {
    const clock = this.#clock;
    const failing = this.#failing;
    let isEnded = false;
    const activity: Activity = {
      failed: (error) => {
        if (isEnded) return;
        if (failing.size === 0) this.#since = { at: clock.now(), atMs: clock.monotonicMs() };
        failing.set(activity, problemOf(error));
      },
      worked: () => void failing.delete(activity),
      ended: () => {
        isEnded = true;
        failing.delete(activity);
      },
    };
    return activity;
  }

  /** `isMember` is false for a node that is still looking for its cluster. */
  troubles(isMember: boolean): readonly Trouble[] {
    const { hosts, troubleAfterMs } = this.#options;
    const [error] = this.#failing.values();
    const { at: since, atMs } = this.#since;
    if (error === undefined || this.#clock.monotonicMs() - atMs < troubleAfterMs) return [];
    const { what, remedy } = REFUSALS.find((each) => each.error.test(error)) ?? NO_ANSWER;
    const problem = `etcd at ${hosts.join(', ')} ${what}: ${error}.`;
    const consequence = isMember
      ? 'A cluster that has formed works without etcd, but new nodes cannot find this member through etcd.'
      : 'This node cannot join or create a cluster.';
    return [{ kind: 'etcd-unreachable', since, problem, consequence, remedy }];
  }
}

/** Returns an error's message without the codes and timestamps that gRPC adds. */
export function problemOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message
    .replace(/^\d+ [A-Z_]+: /, '')
    .replace(/^No connection established\. Last error: (?:Error: )?/, '')
    .replace(/\.?(?: \(\d{4}-[^)]*\))?\.?(?: Resolution note: ?)?$/, '');
}
