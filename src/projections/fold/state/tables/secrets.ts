/** The table of secrets that the cluster has generated for itself, keyed by purpose. No tool prints their values. */

import { keyed } from './layout.ts';

export interface Secret {
  readonly value: string;
}

/**
 * The name of the row that holds the key for signing acknowledgement links and for tagging masked secrets. That key
 * never changes during the life of the cluster.
 */
export const LINK_KEY = 'links';

export const SECRETS = { ...keyed<Secret>(), counted: 'never', section: null } as const;
