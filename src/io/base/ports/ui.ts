/** The ports through which the HTTP server gets the web application and the status page. */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { View } from './node.ts';
import type { MonitorReport, NodeStatus } from './status.ts';
import type { Trouble } from './troubles.ts';

/** The data of the status page. */
export interface PageFacts {
  readonly view: View;
  readonly status: NodeStatus;
  readonly isReady: boolean;
  readonly troubles: readonly Trouble[];
  readonly monitors: readonly MonitorReport[];
  /** The current time in epoch milliseconds. */
  readonly now: number;
  /** False when the user has stopped the automatic refresh of the page. */
  readonly refreshes: boolean;
}

/** A file of the web interface, as it is sent. */
export interface WebFile {
  /** The media type of the file. */
  readonly type: string;
  readonly body: Uint8Array<ArrayBuffer>;
  /** The compressed forms of `body`. Each is null if compression does not make the file smaller. */
  readonly gzip: Uint8Array<ArrayBuffer> | null;
  readonly brotli: Uint8Array<ArrayBuffer> | null;
}

export interface WebApp {
  /**
   * `root` is the HTML document for `/`, and `index` is the document for `/ui/`. Each has relative links that fit its
   * path.
   */
  readonly root: WebFile;
  readonly index: WebFile;
  /** The assets by file name. The content for a given name never changes. */
  readonly assets: ReadonlyMap<string, WebFile>;
  /** Reads a file of the manual from the disk. Resolves to null if the manual has no file with this name. */
  readonly readManual: (name: string) => Promise<WebFile | null>;
}

export interface StatusPage {
  /** Renders a whole HTML document with relative links. It yields in between, because it reads the whole state. */
  readonly html: (facts: PageFacts) => Interruptible<string>;
  /** The files that the document refers to, by name. */
  readonly assets: Readonly<Record<string, { readonly type: string; readonly body: string }>>;
}
