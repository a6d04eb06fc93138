/** The addresses that this node has bound, and those under which others reach it. */

import { hostname } from 'node:os';
import { addressText, parseAddress, reachableAt } from '../net/addresses.ts';

export class NodeAddresses {
  /** As HOST:PORT; each is empty until it is bound, and `pickle` is absent. */
  readonly bound: { http: string; peer: string; carbon: string; pickle?: string } = {
    http: '',
    peer: '',
    carbon: '',
  };
  readonly #hostname = hostname();
  readonly #advertise: string | null;

  /** `advertise` is the host of `--advertise`. */
  constructor(advertise: string | null) {
    this.#advertise = advertise;
  }

  /** An address of all interfaces cannot be used from other machines, so it gets a host name. */
  advertised(): { readonly http: string; readonly peer: string } {
    return { http: this.#reachable(this.bound.http), peer: this.#reachable(this.bound.peer) };
  }

  #reachable(address: string): string {
    if (this.#advertise === null) return reachableAt(address, this.#hostname);
    return addressText({ host: this.#advertise, port: parseAddress(address)?.port ?? 0 });
  }
}
