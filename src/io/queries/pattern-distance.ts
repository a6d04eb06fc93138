/** How far the name of a series is from matching a pattern, by the mistakes that people make in patterns. */

import {
  literalSteps,
  partMatches,
  tagValues,
  type Glob,
  type Part,
} from '../../projections/match/glob.ts';
import { editDistance, EDITED_LENGTH_MAX } from '../lib/text/edit-distance.ts';

const COSTS = { typingError: 1, tags: 2, absentPart: 3, otherPart: 4 } as const;

export const DISTANCE_MIN = COSTS.typingError;
/** Two small mistakes, or one large one. */
const DISTANCE_MAX = 4;
/** Texts whose cost is remembered for one part of the pattern. */
const REMEMBERED_MAX = 4_096;
/** Alternatives of braces that are compared. */
const ALTERNATIVES_MAX = 16;

interface Judge {
  /** Whether it takes only some texts, so that a match with it means something. */
  readonly isSpecific: boolean;
  readonly costOf: (text: string) => number;
}

/** The function gives Infinity for a name that is not similar. */
export function distanceTo({ parts, tags }: Glob): (series: string) => number {
  const judges = parts.map(judgeOf);
  const ofTags = tags.map(({ name, value }) => ({ name, judge: judgeOf(value) }));
  const tagCost = (text: string | null): number => {
    if (text === null || ofTags.length === 0) {
      return text === null && ofTags.length === 0 ? 0 : COSTS.tags;
    }
    const values = tagValues(text);
    return ofTags.reduce((sum, { judge, name }) => {
      const value = values.get(name);
      if (value !== undefined) return sum + Math.min(judge.costOf(value), COSTS.absentPart);
      const isMistyped = [...values.keys()].some((each) => isTypingError(name, each));
      return sum + (isMistyped ? COSTS.typingError : COSTS.absentPart);
    }, 0);
  };
  return (series) => {
    const tagsAt = series.indexOf(';');
    const path = pathCost(judges, (tagsAt < 0 ? series : series.slice(0, tagsAt)).split('.'));
    if (path > DISTANCE_MAX) return Infinity;
    const distance = path + tagCost(tagsAt < 0 ? null : series.slice(tagsAt + 1));
    return distance > DISTANCE_MAX ? Infinity : distance;
  };
}

function pathCost(judges: readonly Judge[], texts: readonly string[]): number {
  const surplus = texts.length - judges.length;
  if (surplus === 0) return alignedCost(judges, texts, texts.length);
  if (Math.abs(surplus) > 1) return Infinity;
  let best = Infinity;
  for (let skipped = 0; skipped < Math.max(judges.length, texts.length); skipped++) {
    best = Math.min(best, alignedCost(judges, texts, skipped));
  }
  return best;
}

/** The longer list loses its item at `skipped`. Infinity also if the two have nothing in common but wildcards. */
function alignedCost(judges: readonly Judge[], texts: readonly string[], skipped: number): number {
  const length = Math.min(judges.length, texts.length);
  let sum = judges.length === texts.length ? 0 : COSTS.absentPart;
  let hasCommonPart = false;
  // From the end, where names differ most, so that most comparisons stop at their first part.
  for (let i = length - 1; i >= 0; i--) {
    const shifted = i < skipped ? i : i + 1;
    const { costOf, isSpecific } = judges[judges.length > length ? shifted : i] as Judge;
    const cost = costOf(texts[texts.length > length ? shifted : i] as string);
    sum += cost;
    if (sum > DISTANCE_MAX) return Infinity;
    hasCommonPart ||= isSpecific && cost <= COSTS.typingError;
  }
  return hasCommonPart ? sum : Infinity;
}

function judgeOf(part: Part): Judge {
  if (/^\*+$/.test(part.text)) return { isSpecific: false, costOf: () => 0 };
  const remembered = new Map<string, number>();
  // The text before the first wildcard stands for an alternative that has one.
  const starts = part.alternatives.slice(0, ALTERNATIVES_MAX).map((steps) => {
    const end = steps.findIndex(({ kind }) => kind !== 'char');
    return { text: literalSteps(end < 0 ? steps : steps.slice(0, end)) ?? '', isWhole: end < 0 };
  });
  const judged = (text: string): number => {
    if (partMatches(part, text, 0, text.length)) return 0;
    const isMistyped = starts.some((start) =>
      isTypingError(start.text, start.isWhole ? text : text.slice(0, start.text.length)),
    );
    return isMistyped ? COSTS.typingError : COSTS.otherPart;
  };
  return {
    isSpecific: true,
    costOf: (text) => {
      const cost = remembered.get(text) ?? judged(text);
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
