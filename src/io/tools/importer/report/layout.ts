/** Lays out the report as plain text. It is also written to a file, so its width does not depend on a terminal. */

import { printable } from '#base/lib/text/characters.ts';

const WIDTH = 100;

/** Returns a heading with its lines, or nothing if there are no lines. */
export function section(heading: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', heading, ...lines];
}

/**
 * Wraps a text at its spaces. `lead` begins the first line, and further lines are indented as far. The text may come
 * from the vendor, so control characters are made visible.
 */
export function paragraph(lead: string, text: string): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of printable(text.replace(/[\r\n\t]+/g, ' ')).split(' ')) {
    if (line !== '' && lead.length + line.length + word.length >= WIDTH) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? word : ` ${word}`;
  }
  return [...lines, line].map((each, i) => (i === 0 ? lead : ' '.repeat(lead.length)) + each);
}

/** Joins blocks of lines, with an empty line between two blocks. */
export function spaced(blocks: readonly (readonly string[])[]): readonly string[] {
  return blocks.flatMap((lines, i) => (i === 0 ? lines : ['', ...lines]));
}
