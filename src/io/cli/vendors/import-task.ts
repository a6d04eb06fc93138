/** What a command line of `tocsin import VENDOR` asks for. */

import type { NodeFlags } from '../shared/ask-node.ts';

export interface ConvertTask {
  readonly kind: 'convert';
  readonly folder: string;
  /** Absent if the answers that are saved in `folder` are to be converted. */
  readonly fetch?: { readonly url: URL; readonly tokenFile: string };
  readonly personTemplate: string | undefined;
  readonly out: string | undefined;
  readonly withTeams: boolean;
}

export interface OverridesTask {
  readonly kind: 'overrides';
  readonly folder: string;
  readonly node: NodeFlags;
}

export type ImportTask = ConvertTask | OverridesTask;
