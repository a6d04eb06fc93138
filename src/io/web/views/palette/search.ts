/** Finds and ranks the entries of the palette. The search text is only ever compared, never used as a pattern. */

import type { IconName } from '../../components/icon.tsx';
import { plainText } from '../../core/plain-text.ts';

export interface Entry {
  /** Identifies the entry among the entries of its group. The default is the title. */
  readonly id?: string;
  readonly title: string;
  /** The second line. It is searched too. */
  readonly detail?: string;
  /** Further words that find the entry. They are not shown. */
  readonly keywords?: string;
  readonly icon: IconName;
  /** The link that the entry opens, or the function that it runs. */
  readonly does: string | (() => void);
}

export interface Group {
  readonly title: string;
  /**
   * If set, the group is searched only if the text begins with this word, or with at least its first three letters.
   * Otherwise Enter after the name of an alert could acknowledge the alert, when the user only wanted to see it.
   */
  readonly verb?: string;
  readonly entries: readonly Entry[];
}

export interface Found extends Group {
  /** The number of all matches, of which `entries` has the best. */
  readonly count: number;
}

/** The most matches that a group shows. A longer search text narrows them down. */
const SHOWN_MAX = 6;

/** The title and the whole text of each entry as plain text, so that a key press does not convert 10,000 alerts again. */
const texts = new WeakMap<Entry, readonly [title: string, all: string]>();

/** How exactly a typed word matches an entry. A lower number is better. */
const MATCH = {
  /** The typed word is a whole word of the title or the keywords, or a whole label value. */
  exact: 0,
  /** The typed word is a label value without its port or domain, as `web-1` is in `web-1:9100`. */
  host: 1,
  /** The typed word is a whole word of the second line. */
  word: 2,
  /** The typed word is only a part of a word, as `web-1` is in `web-10`. */
  part: 3,
} as const;

const WORD_CHARACTER = /[\p{L}\p{N}_-]/u;

function matchOf(word: string, title: string, all: string): number {
  let best: number = MATCH.part;
  for (let at = all.indexOf(word); at >= 0; at = all.indexOf(word, at + 1)) {
    const isInTitle = at < title.length;
    let end = at + word.length;
    // The word `check` means the view Checks as much as the action New check.
    if (isInTitle && all[end] === 's') end++;
    const before = all[at - 1] ?? ' ';
    const after = all[end] ?? ' ';
    if (WORD_CHARACTER.test(before) || WORD_CHARACTER.test(after)) continue;
    const isValue = before === '=' || word.includes('=');
    const isKeyword = at > all.lastIndexOf('\n');
    if (isInTitle || isKeyword || (isValue && after.trim() === '')) return MATCH.exact;
    best = Math.min(best, isValue ? MATCH.host : MATCH.word);
  }
  return best;
}

/** The number of ranks that the title can give. They decide only between entries that match equally exactly. */
const TITLE_RANKS = 4;

/**
 * Returns how well an entry fits, or null if a word is missing. A lower number is better. First counts how exactly the
 * words match. Then counts whether `phrase` is the title or begins the title, and whether all words are in the title.
 */
function rankOf(entry: Entry, words: readonly string[], phrase: string): number | null {
  const { detail = '', keywords = '', title: written } = entry;
  const [title, all] = texts.get(entry) ?? [
    plainText(written),
    plainText(`${written}\n${detail}\n${keywords}`),
  ];
  if (!texts.has(entry)) texts.set(entry, [title, all]);
  if (!words.every((word) => all.includes(word))) return null;
  const rank = TITLE_RANKS * words.reduce((sum, word) => sum + matchOf(word, title, all), 0);
  if (title.startsWith(phrase)) return rank + (title === phrase ? 0 : 1);
  return rank + (words.every((word) => title.includes(word)) ? 2 : 3);
}

/** Returns the groups that have a match, the group with the best match first. Equal matches keep their order. */
export function search(groups: readonly Group[], text: string): readonly Found[] {
  const typed = plainText(text).split(/\s+/).filter(Boolean);
  const [first = '', ...others] = typed;
  const found = groups.flatMap((group) => {
    const { verb } = group;
    if (verb !== undefined && !(first.length >= 3 && verb.startsWith(first))) return [];
    const words = verb === undefined ? typed : others;
    const phrase = (verb === undefined ? typed : [verb, ...others]).join(' ');
    const byRank: Entry[][] = [];
    for (const entry of group.entries) {
      const rank = rankOf(entry, words, phrase);
      if (rank !== null) (byRank[rank] ??= []).push(entry);
    }
    const matches = byRank.flat();
    if (matches.length === 0) return [];
    // A verb that is still being typed may be the beginning of something else, such as `sil` of the view Silences.
    const rankOfVerb = TITLE_RANKS * (first === verb ? MATCH.exact : MATCH.part) + 1.5;
    const isBare = verb !== undefined && others.length === 0;
    const rank = isBare ? rankOfVerb : byRank.findIndex(Boolean);
    return { ...group, rank, count: matches.length, entries: matches.slice(0, SHOWN_MAX) };
  });
  return found.toSorted((a, b) => a.rank - b.rank);
}
