/** What the field of a series offers for a typed text: names, and patterns that cover several. It has no markup. */

interface Completion {
  readonly text: string;
  readonly isPattern: boolean;
}

const PATTERNS_MAX = 3;
const NAMES_MAX = 30;
const WILD = /[*?[{<]/;

/** The literal parts of a text, longest first. A name must contain them all. */
export function fragmentsOf(typed: string): readonly string[] {
  const parts = typed.toLowerCase().split(/\[[^\]]*\]?|\{[^}]*\}?|<\w*>?|[*?;\s]/);
  return parts.filter((part) => part !== '').sort((a, b) => b.length - a.length);
}

/** The pattern that matches only this series. */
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
    for (const pattern of isWild ? continued(typed, name) : widened(name)) {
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

/** The name with a star for one inner part, or for the value of one tag. */
function widened(name: string): readonly string[] {
  const [path = '', ...tags] = name.split(';');
  if (tags.length > 0) {
    return tags.map((tag, i) => [path, ...tags.with(i, `${tag.split('=')[0]}=*`)].join(';'));
  }
  const parts = path.split('.');
  return parts.slice(0, -1).map((_, i) => parts.with(i, '*').join('.'));
}

/** `servers.*.lo` and `servers.web1.load` give `servers.*.load`. */
function continued(typed: string, name: string): readonly string[] {
  const [given, parts] = [typed.split('.'), name.split('.')];
  if (/[;\s]/.test(typed + name) || given.length > parts.length) return [];
  const fits = given.every((part, i) => WILD.test(part) || parts[i]?.startsWith(part));
  return fits
    ? [parts.map((part, i) => (WILD.test(given[i] ?? '') ? given[i] : part)).join('.')]
    : [];
}
