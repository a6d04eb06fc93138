/** Parses a Graphite target, such as `scale(sumSeries(web.*.rps), 60)` or `web.*.rps|sumSeries()`, so that a hint can translate it. */

export type Target =
  | { readonly kind: 'path'; readonly text: string }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Target[] };

/** The maximum number of function calls in one target. Real targets have a handful. */
const CALLS_MAX = 32;

const CALL_START = /\s*([A-Za-z]\w*)\(/y;
const QUOTED = /\s*(?:'([^']*)'|"([^"]*)")/y;
/** A comma in braces belongs to the path. */
const PATH = /\s*((?:\{[^{}]*\}|[^\s,()|{'"])+)/y;
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;

/**
 * Returns the name of the outermost function if `text` looks like a call, even if the call cannot be parsed. Otherwise
 * returns undefined.
 */
export function calledFunction(text: string): string | undefined {
  if (!text.trimEnd().endsWith(')')) return undefined;
  const target = parseTarget(text);
  return target?.kind === 'call' ? target.name : /^\s*([A-Za-z]\w*)\(/.exec(text)?.[1];
}

/** Parses a target. Returns null if `text` is not a valid target. */
export function parseTarget(text: string): Target | null {
  let position = 0;
  let calls = 0;
  const take = (token: RegExp): RegExpExecArray | null => {
    token.lastIndex = position;
    const found = token.exec(text);
    if (found !== null) position = token.lastIndex;
    return found;
  };
  /** Parses the arguments of a call. `piped` holds the target before a `|`, which becomes the first argument. */
  const call = (name: string, piped: readonly Target[]): Target | null => {
    if (++calls > CALLS_MAX) return null;
    const args = [...piped];
    if (take(/\s*\)/y) !== null) return { kind: 'call', name, args };
    do {
      const argument = pipeline();
      if (argument === null) return null;
      args.push(argument);
    } while (take(/\s*,/y) !== null);
    return take(/\s*\)/y) === null ? null : { kind: 'call', name, args };
  };
  const operand = (): Target | null => {
    const name = take(CALL_START)?.[1];
    if (name !== undefined) return call(name, []);
    const quoted = take(QUOTED);
    if (quoted !== null) return { kind: 'text', text: quoted[1] ?? quoted[2] ?? '' };
    const path = take(PATH)?.[1];
    if (path === undefined) return null;
    return NUMBER.test(path)
      ? { kind: 'number', value: Number(path) }
      : { kind: 'path', text: path };
  };
  const pipeline = (): Target | null => {
    let target = operand();
    while (target !== null && take(/\s*\|/y) !== null) {
      const name = take(CALL_START)?.[1];
      target = name === undefined ? null : call(name, [target]);
    }
    return target;
  };
  const target = pipeline();
  return take(/\s*$/y) === null ? null : target;
}
