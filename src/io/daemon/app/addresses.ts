/** Holds the addresses that this node has bound, and derives the addresses at which other machines reach it. */

import { hostname } from 'node:os';
import { addressText, parseAddress, reachableAt } from '#base/lib/net/addresses.ts';

export class NodeAddresses {
  /** The bound addresses as HOST:PORT. Until a port is bound its address is empty, and `pickle` is absent. */
  readonly bound: { http: string; peer: string; carbon: string; pickle?: string } = {
    http: '',
    peer: '',
    carbon: '',
  };
  readonly #hostname = hostname();
  readonly #advertise: string | null;

  /** `advertise` is the host given with `--advertise`, or null without that flag. */
  constructor(advertise: string | null) {
    this.#advertise = advertise;
  }

  /**
   * Returns the addresses to give to other machines. They cannot use a wildcard address such as 0.0.0.0, so it is
   * replaced by the host name.
   */
  advertised(): { readonly http: string; readonly peer: string } {
    return { http: this.#reachable(this.bound.http), peer: this.#reachable(this.bound.peer) };
  }

  #reachable(address: string): string {
    if (this.#advertise === null) return reachableAt(address, this.#hostname);
    return addressText({ host: this.#advertise, port: parseAddress(address)?.port ?? 0 });
  }
}
