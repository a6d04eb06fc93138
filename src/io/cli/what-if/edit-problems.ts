/**
 * Keeps secrets out of the errors of `--set`. An edit is applied to recorded text that has secrets, and it may make a
 * secret invalid, so that the error would quote the secret. A client of a member may not read that secret.
 */

type Described = Readonly<Record<'path' | 'message' | 'hint', string>>;

/**
 * Returns the problems of an edited text. `ofMasked` are the problems that the same edit causes in the text without its
 * secrets. A problem that is not among them may depend on a secret, so only its place is kept.
 */
export function withoutSecrets<Problem extends Described>(
  problems: readonly Problem[],
  ofMasked: readonly Described[],
): readonly Problem[] {
  const keyOf = ({ hint, message, path }: Described): string =>
    JSON.stringify([path, message, hint]);
  const harmless = new Set(ofMasked.map(keyOf));
  return problems.map((each) => (harmless.has(keyOf(each)) ? each : { ...each, ...WITHHELD }));
}

const WITHHELD = {
  message: 'is not valid; the reason is not shown, because it may quote a secret',
  hint: 'make the edit in a copy of the file, and run tocsin check config on the copy',
};
