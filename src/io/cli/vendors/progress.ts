/** Shows the progress of a fetch on stderr: in one changing line on a terminal, and otherwise in a few lines. */

import { printable } from '#base/lib/text/characters.ts';
import { withCommas } from '#base/lib/text/counted.ts';
import type { Progress } from '#tools/importer/source/source.ts';
import type { Terminal } from '../shared/command-io.ts';

/** Without a terminal, a long step prints its count this often. */
const LINE_EVERY_MS = 60_000;
const ERASE_LINE = '\r\u001b[K';

export class ProgressLines implements Progress {
  readonly #stderr: Terminal;
  /** The steps that have got a line of their own. A step that recurs for each item gets only one. */
  readonly #printedTitles = new Set<string>();
  #printedAtMs = performance.now();
  /** Whether the terminal shows a count that the next line must erase. */
  #isCountShown = false;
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
      this.#stderr.write(ERASE_LINE + printable(line).slice(0, (this.#stderr.columns || 80) - 1));
      this.#isCountShown = true;
    } else if (performance.now() - this.#printedAtMs >= LINE_EVERY_MS) this.say(line);
  }

  say(line: string): void {
    if (this.#isOver) return;
    this.#stderr.write(`${this.#isCountShown ? ERASE_LINE : ''}${printable(line)}\n`);
    this.#isCountShown = false;
    this.#printedAtMs = performance.now();
  }

  /** Erases the changing line. Requests that end after a failure print nothing more. */
  end(): void {
    if (this.#isCountShown) this.#stderr.write(ERASE_LINE);
    this.#isCountShown = false;
    this.#isOver = true;
  }
}
