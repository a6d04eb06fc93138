/** Lets users write an age such as `-2h` as a positional argument. */

/** Rewrites each argument such as `-2h` to the equivalent `now-2h`, which the parser does not mistake for a flag. */
export function withAges(args: readonly string[]): readonly string[] {
  return args.map((arg) => (/^-(?:\d+(?:ms|[smhdwy]))+$/.test(arg) ? `now${arg}` : arg));
}
