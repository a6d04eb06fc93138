/** Words the warning for a cluster in which only some members run with `--accounts`. */

interface Member {
  readonly name: string;
  readonly hasAccounts?: true | undefined;
}

/** Pass only the members whose flags are known. */
export function mixedAccountsWarnings(members: readonly Member[]): readonly string[] {
  const having = members.filter(({ hasAccounts }) => hasAccounts).map(({ name }) => name);
  const lacking = members.filter(({ hasAccounts }) => !hasAccounts).map(({ name }) => name);
  if (having.length === 0 || lacking.length === 0) return [];
  return [
    `--accounts is set on ${having.join(', ')}, but not on ${lacking.join(', ')}. ` +
      'Unless its --web-config requires a login, a member without that flag takes alerts from anybody, and may let everybody in: ' +
      `restart ${lacking.join(', ')} with --accounts`,
  ];
}
