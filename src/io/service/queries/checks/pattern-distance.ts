/**
 * Measures how far a series name is from matching a pattern. The costs reflect the mistakes that people make in
 * patterns.
 */

import { editDistance, EDITED_LENGTH_MAX } from '#base/lib/text/edit-distance.ts';
import {
  literalOfTokens,
  partMatches,
  tagValues,
  type Glob,
  type Part,
} from '#state/match/glob.ts';

const COSTS = { typingError: 1, tags: 2, absentPart: 3, otherPart: 4 } as const;

export const DISTANCE_MIN = COSTS.typingError;
/** The largest distance that still counts as similar: two small mistakes, or one large mistake. */
const DISTANCE_MAX = 4;
/** The most strings whose cost is cached for one part of the pattern. */
const REMEMBERED_MAX = 4_096;
/** The most alternatives in braces that are checked for a typing error. */
const ALTERNATIVES_MAX = 16;

interface PartScorer {
  /** Whether the part accepts only some strings. A match with a bare `*` says nothing about similarity. */
  readonly isSpecific: boolean;
  readonly costOf: (text: string) => number;
}

/**
 * Returns a function that gives the distance from a series name to the pattern, or Infinity if the name is not similar.
 */
export function distanceTo({ parts, tags }: Glob): (series: string) => number {
  const scorers = parts.map(scorerOf);
  const ofTags = tags.map(({ name, value }) => ({ name, judge: scorerOf(value) }));
  const tagCost = (text: string | null): number => {
    if (text === null || ofTags.length === 0) {
      return text === null && ofTags.length === 0 ? 0 : COSTS.tags;
    }
    const values = tagValues(text);
    return ofTags.reduce((sum, { judge: scorer, name }) => {
      const value = values.get(name);
      if (value !== undefined) return sum + Math.min(scorer.costOf(value), COSTS.absentPart);
      const isMistyped = [...values.keys()].some((each) => isTypingError(name, each));
      return sum + (isMistyped ? COSTS.typingError : COSTS.absentPart);
    }, 0);
  };
  return (series) => {
    const tagsAt = series.indexOf(';');
    const path = pathCost(scorers, (tagsAt < 0 ? series : series.slice(0, tagsAt)).split('.'));
    if (path > DISTANCE_MAX) return Infinity;
    const distance = path + tagCost(tagsAt < 0 ? null : series.slice(tagsAt + 1));
    return distance > DISTANCE_MAX ? Infinity : distance;
  };
}

function pathCost(scorers: readonly PartScorer[], texts: readonly string[]): number {
  const surplus = texts.length - scorers.length;
  if (surplus === 0) return alignedCost(scorers, texts, texts.length);
  if (Math.abs(surplus) > 1) return Infinity;
  let best = Infinity;
  for (let skipped = 0; skipped < Math.max(scorers.length, texts.length); skipped++) {
    best = Math.min(best, alignedCost(scorers, texts, skipped));
  }
  return best;
}

/**
 * Compares pattern and name part by part. If one has an extra part, the part at `skipped` is left out. Returns Infinity
 * if the cost is too high, or if only wildcards match.
 */
function alignedCost(
  scorers: readonly PartScorer[],
  texts: readonly string[],
  skipped: number,
): number {
  const length = Math.min(scorers.length, texts.length);
  let sum = scorers.length === texts.length ? 0 : COSTS.absentPart;
  let hasCommonPart = false;
  // Start at the end, where names differ most, so that most comparisons stop after one part.
  for (let i = length - 1; i >= 0; i--) {
    const shifted = i < skipped ? i : i + 1;
    const { costOf, isSpecific } = scorers[scorers.length > length ? shifted : i] as PartScorer;
    const cost = costOf(texts[texts.length > length ? shifted : i] as string);
    sum += cost;
    if (sum > DISTANCE_MAX) return Infinity;
    hasCommonPart ||= isSpecific && cost <= COSTS.typingError;
  }
  return hasCommonPart ? sum : Infinity;
}

function scorerOf(part: Part): PartScorer {
  if (/^\*+$/.test(part.text)) return { isSpecific: false, costOf: () => 0 };
  const remembered = new Map<string, number>();
  // For an alternative with a wildcard, only the characters before the first wildcard are compared.
  const starts = part.alternatives.slice(0, ALTERNATIVES_MAX).map((steps) => {
    const end = steps.findIndex(({ kind }) => kind !== 'char');
    return { text: literalOfTokens(end < 0 ? steps : steps.slice(0, end)) ?? '', isWhole: end < 0 };
  });
  const computeCost = (text: string): number => {
    if (partMatches(part, text, 0, text.length)) return 0;
    const isMistyped = starts.some((start) =>
      isTypingError(start.text, start.isWhole ? text : text.slice(0, start.text.length)),
    );
    return isMistyped ? COSTS.typingError : COSTS.otherPart;
  };
  return {
    isSpecific: true,
    costOf: (text) => {
      const cost = remembered.get(text) ?? computeCost(text);
      if (remembered.size < REMEMBERED_MAX) remembered.set(text, cost);
      return cost;
    },
  };
}

function isTypingError(written: string, meant: string): boolean {
  const editsMax = Math.max(1, meant.length / 3);
  if (written.length < 2 || written.length > EDITED_LENGTH_MAX) return false;
  if (Math.abs(written.length - meant.length) > editsMax) return false;
  return editDistance(written.toLowerCase(), meant.toLowerCase()) <= editsMax;
}
