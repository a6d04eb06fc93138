/** Collects what an import had to do without: requests that have no usable response, and items that do not fit. */

import { notesAbout, type Note } from '../notes.ts';

export class Gaps {
  readonly notes: Note[] = [];
  readonly #note = notesAbout(this.notes, null);
  readonly #hiddenPaths = new Set<string>();

  /** Whether the data at `path` may exist, although the import could not read it. */
  isHidden(path: string): boolean {
    return this.#hiddenPaths.has(path);
  }

  /** Records that the data of a request may exist, although the import could not read it. */
  hide(request: string): void {
    this.#hiddenPaths.add(request.replace(/\?.*/, ''));
  }

  /** Reports a request, or an item of a list, that the import goes on without. `detail` names it, and says why. */
  leaveOut(detail: string): void {
    const text =
      'The vendor refused these requests, or its answers have an unexpected form. Everything else is imported. Look at each of these items at the vendor, and add by hand what is missing.';
    this.#note('action', text, detail);
  }

  /** Reports that a request has no saved response. */
  noteUnsaved(): void {
    const text =
      'Some requests have no saved answer, because an earlier version of Tocsin made the fetch, or because files were removed. The report treats these requests as refused. If you still can, fetch again.';
    this.#note('action', text);
  }
}
