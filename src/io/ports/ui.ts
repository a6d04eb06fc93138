/** The ports through which the HTTP server gets the web application and the status page. */

import type { Steps } from '../../projections/store/steps.ts';
import type { View } from './node.ts';
import type { MonitorReport, NodeStatus } from './status.ts';

/** The data of the status page. */
export interface PageFacts {
  readonly view: View;
  readonly status: NodeStatus;
  readonly isReady: boolean;
  readonly monitors: readonly MonitorReport[];
  /** Epoch milliseconds. */
  readonly now: number;
  /** False when the user has stopped the automatic refresh of the page. */
  readonly refreshes: boolean;
}

/** A file of the web interface, as it is sent. */
export interface WebFile {
  /** Its media type. */
  readonly type: string;
  readonly body: Uint8Array<ArrayBuffer>;
  /** The same, compressed; null when compression does not make it smaller. */
  readonly gzip: Uint8Array<ArrayBuffer> | null;
  readonly brotli: Uint8Array<ArrayBuffer> | null;
}

export interface WebApp {
  /** The document for `/`, and the one for `/ui/`, which has relative links for that path. */
  readonly root: WebFile;
  readonly index: WebFile;
  /** By name; the content behind a name never changes. */
  readonly assets: ReadonlyMap<string, WebFile>;
}

export interface StatusPage {
  /**
   * A whole HTML document; its links are relative. Created in steps, because it reads the whole
   * state.
   */
  readonly html: (facts: PageFacts) => Steps<string>;
  /** Files that the document names, by name. */
  readonly assets: Readonly<Record<string, { readonly type: string; readonly body: string }>>;
}
