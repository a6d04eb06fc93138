/** Computes the completions for the series field: matching series names, and patterns that cover several of them. */

interface Completion {
  readonly text: string;
  readonly isPattern: boolean;
}

const PATTERNS_MAX = 3;
const NAMES_MAX = 30;
const WILD = /[*?[{<]/;

/**
 * Returns the literal parts of a typed pattern, longest first. A series name must contain all of them to be offered.
 */
export function fragmentsOf(typed: string): readonly string[] {
  const parts = typed.toLowerCase().split(/\[[^\]]*\]?|\{[^}]*\}?|<\w*>?|[*?;\s]/);
  return parts.filter((part) => part !== '').sort((a, b) => b.length - a.length);
}

/** Returns the pattern that matches only the series with this name. */
export function literalPattern(name: string): string {
  return name.replace(/[*?[{]/g, '[$&]');
}

export function completionsOf(typed: string, names: readonly string[]): readonly Completion[] {
  const fragments = fragmentsOf(typed);
  const found = names.filter((name) =>
    fragments.every((part) => name.toLowerCase().includes(part)),
  );
  const literals = found.map(literalPattern);
  const isWild = WILD.test(typed);
  const counts = new Map<string, number>();
  for (const name of literals) {
    for (const pattern of isWild ? completePattern(typed, name) : wildcardVariants(name)) {
      counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
    }
  }
  const patterns = [...counts]
    .filter(([text, count]) => (isWild || count > 1) && text !== typed)
    .sort((a, b) => b[1] - a[1])
    .slice(0, isWild ? NAMES_MAX : PATTERNS_MAX);
  return [
    ...patterns.map(([text]) => ({ text, isPattern: true })),
    ...literals.slice(0, NAMES_MAX).map((text) => ({ text, isPattern: false })),
  ];
}

/**
 * Returns the patterns that result from replacing one part of the name with `*`. That is any part but the last, or for
 * a tagged series the value of one tag.
 */
function wildcardVariants(name: string): readonly string[] {
  const [path = '', ...tags] = name.split(';');
  if (tags.length > 0) {
    return tags.map((tag, i) => [path, ...tags.with(i, `${tag.split('=')[0]}=*`)].join(';'));
  }
  const parts = path.split('.');
  return parts.slice(0, -1).map((_, i) => parts.with(i, '*').join('.'));
}

/**
 * Completes a typed pattern from a series name. For example, `servers.*.lo` and `servers.web1.load` give
 * `servers.*.load`.
 */
function completePattern(typed: string, name: string): readonly string[] {
  const given = typed.split('.');
  const parts = name.split('.');
  if (/[;\s]/.test(typed + name) || given.length > parts.length) return [];
  const completed = parts.map((part, i) => completePart(given[i] ?? '', part));
  return completed.includes(null) ? [] : [completed.join('.')];
}

/**
 * Completes one typed part from the same part of a name, or returns null if the two do not fit. The text after a capture
 * is completed too: `<queue>_d` and `mail_depth` give `<queue>_depth`.
 */
function completePart(typed: string, part: string): string | null {
  if (!WILD.test(typed)) return part.startsWith(typed) ? part : null;
  const [, before = '', capture, after = ''] = /^([^*?[{<]*)(<\w+>)([^*?[{<]*)$/.exec(typed) ?? [];
  if (capture === undefined) return typed;
  const captureEnd = part.lastIndexOf(after);
  const fits = part.startsWith(before) && captureEnd > before.length;
  return fits ? before + capture + part.slice(captureEnd) : null;
}
