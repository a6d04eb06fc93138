/** Searches the sections of the manual for a key, a flag or a question in plain words. */

import MiniSearch from 'minisearch';
import type { Section } from './data.ts';

export interface Found extends Section {
  /** The passage that fits the query best. The parts at odd positions are the words that matched. */
  readonly snippet: readonly string[];
}

export type Search = (query: string) => readonly Found[];

/** A longer query is cut off, because each word of it costs a search. */
const QUERY_CHARS_MAX = 200;
/** Later results are not shown; nobody reads that far. */
const FOUND_MAX = 25;
const SNIPPET_CHARS = 220;
/** How much of the snippet comes before its first match. */
const SNIPPET_LEAD_CHARS = 50;

/** A word, or a name of several words such as `ack_hold` or `--storage.path`. */
const NAME = /-{0,2}[\p{L}\p{N}]+(?:[-_.][\p{L}\p{N}]+)*/gu;

/** The words of a question that say nothing about its subject. */
const FILLERS: ReadonlySet<string> = new Set(
  'a about am an and are as at be by can could did do does for from get has have how i if in is it its me my of on or our s should so that the there this to was we were what when where which will with would you your'.split(
    ' ',
  ),
);

/** Resolves to a function that searches these sections. It indexes them in small parts, so that typing goes on. */
export async function indexSections(sections: readonly Section[]): Promise<Search> {
  const index = new MiniSearch<Section & { readonly id: number }>({
    fields: ['title', 'heading', 'about', 'defines', 'text'],
    tokenize: (text, field) => (field === 'defines' ? namesIn(text) : termsIn(text)),
  });
  await index.addAllAsync(
    // The name of a page may have another word than its title, as `integrations` has for Channels.
    sections.map((section, id) => ({
      ...section,
      id,
      about: section.section === undefined ? `${section.page} ${section.about}` : '',
    })),
    { chunkSize: 40 },
  );
  const isKnown = (term: string): boolean =>
    index.search(term, { tokenize: (text) => [text] }).length > 0;
  return (query) => {
    const words = query.slice(0, QUERY_CHARS_MAX).match(NAME) ?? [];
    // A name that the manual has is searched as a whole. Otherwise `ack_hold` would find every "hold".
    const terms = [
      ...new Set(
        words.flatMap((word) => (namesIn(word).some(isKnown) ? namesIn(word) : termsIn(word))),
      ),
    ];
    const unknown = new Set(terms.filter((term) => !isKnown(term)));
    const results = index.search(terms.join(' '), {
      tokenize: (text) => text.split(' '),
      boost: { title: 1.5, heading: 3, about: 2, defines: 4 },
      // A whole name says much more than the words that it consists of.
      boostTerm: (term) => (isName(term) ? 8 : 1),
      // A term that the manual does not have is probably unfinished or mistyped.
      prefix: (term) => unknown.has(term),
      fuzzy: (term) => (unknown.has(term) && term.length > 4 ? 0.2 : false),
    });
    return results.slice(0, FOUND_MAX).flatMap(({ id, terms: matched }) => {
      const section = sections[id as number];
      return section ? [{ ...section, snippet: snippetOf(section.text, new Set(matched)) }] : [];
    });
  };
}

function isName(term: string): boolean {
  return /[-_.]/.test(term);
}

/** Returns the terms of a text: the stem of each word, and in addition each name of several words as a whole. */
function termsIn(text: string): string[] {
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return [...words.filter((word) => !FILLERS.has(word)).map(stemOf), ...namesIn(text)];
}

/** Returns the names of several words in a text. A flag also counts without its dashes, and a path of keys also key by key. */
function namesIn(text: string): string[] {
  return (text.toLowerCase().match(NAME) ?? [])
    .filter(isName)
    .flatMap((name) => {
      const plain = name.replace(/^-+/, '');
      return [...new Set([name, plain, ...plain.split('.')])];
    })
    .filter(isName);
}

/** Removes the common endings, so that `silences`, `silenced` and `silencing` are one term. */
function stemOf(word: string): string {
  if (word.length < 4) return word;
  return word
    .replace(/ie[sd]$/, 'y')
    .replace(/(?<!s)s$/, '')
    .replace(/(?<=...)(?:ing|ed|e?ment|ion|e)$/, '')
    .replace(/(.)\1$/, '$1');
}

/** Returns the passage of `text` with the most of the matched terms, split at the words that have them. */
function snippetOf(text: string, matched: ReadonlySet<string>): readonly string[] {
  const all = [...text.matchAll(NAME)]
    .map(({ 0: word, index }) => ({
      word,
      index,
      terms: termsIn(word).filter((each) => matched.has(each)),
    }))
    .filter(({ terms }) => terms.length > 0);
  const from = (start: number, chars: number) =>
    all.filter(({ index }) => index >= start && index < start + chars);
  let best = { index: 0, count: 0 };
  for (const { index } of all) {
    const { size } = new Set(
      from(index, SNIPPET_CHARS - SNIPPET_LEAD_CHARS).flatMap(({ terms }) => terms),
    );
    if (size > best.count) best = { index, count: size };
  }
  const start = text.lastIndexOf(' ', best.index - SNIPPET_LEAD_CHARS) + 1;
  const space = text.indexOf(' ', start + SNIPPET_CHARS);
  const end = space < 0 ? text.length : space;
  const parts: string[] = [];
  let at = start;
  for (const { word, index } of from(start, end - start)) {
    parts.push(text.slice(at, index), word);
    at = index + word.length;
  }
  parts.push(text.slice(at, end) + (end < text.length ? ' …' : ''));
  return start === 0 ? parts : parts.with(0, `… ${parts[0]}`);
}
