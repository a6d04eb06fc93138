/** Shows the progress of a fetch on stderr: on the progress bar on a terminal, and otherwise in a few lines. */

import { printable } from '#base/lib/text/characters.ts';
import { withCommas } from '#base/lib/text/counted.ts';
import type { Progress } from '#tools/importer/source/source.ts';
import type { Terminal } from '../shared/command-io.ts';
import { barOn } from '../shared/progress-bar.ts';

/** Without a terminal, a long step prints its count this often. */
const LINE_EVERY_MS = 60_000;

export class ProgressLines implements Progress {
  readonly #stderr: Terminal;
  /** The steps that have got a line of their own. A step that recurs for each item gets only one. */
  readonly #printedTitles = new Set<string>();
  #printedAtMs = performance.now();
  #isOver = false;

  constructor(stderr: Terminal) {
    this.#stderr = stderr;
  }

  count(title: string, done: number, total: number): void {
    if (this.#isOver) return;
    const line = `${title}: ${withCommas(done)} of ${withCommas(total)}`;
    if (done === total && !this.#printedTitles.has(title)) {
      this.#printedTitles.add(title);
      this.say(line);
    } else if (this.#stderr.isTTY === true) {
      barOn(this.#stderr).show(() => ({ done: done / (total || 1), text: line }));
    } else if (performance.now() - this.#printedAtMs >= LINE_EVERY_MS) this.say(line);
  }

  say(line: string): void {
    if (this.#isOver) return;
    barOn(this.#stderr).clear();
    this.#stderr.write(`${printable(line)}\n`);
    this.#printedAtMs = performance.now();
  }

  /** Erases the bar. Requests that end after a failure print nothing more. */
  end(): void {
    barOn(this.#stderr).clear();
    this.#isOver = true;
  }
}
