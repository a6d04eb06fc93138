/** Ages such as `-2h` among the arguments of a command. */

/** The parser would read `-2h` as a flag; `now-2h` means the same. */
export function withAges(args: readonly string[]): readonly string[] {
  return args.map((arg) => (/^-(?:\d+(?:ms|[smhdwy]))+$/.test(arg) ? `now${arg}` : arg));
}
