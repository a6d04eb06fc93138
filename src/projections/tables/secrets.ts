/** The secrets that a cluster has made for itself, by their purpose. No tool prints their values. */

import { keyed } from './layout.ts';

export interface Secret {
  readonly value: string;
}

/** The row with the key that signs the links in messages. It lasts as long as the cluster. */
export const LINK_KEY = 'links';

export const SECRETS = { ...keyed<Secret>(), counted: 'never', section: null } as const;
