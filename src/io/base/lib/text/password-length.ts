/** The length of the password of an account. The server enforces it, and forms say it in advance. */

export const PASSWORD_CHARACTERS_MIN = 15;
/** A password of this length still fits into the header of basic authentication. */
const PASSWORD_CHARACTERS_MAX = 1_024;

/** Returns why a new password is refused, or null. */
export function passwordProblem(password: string): string | null {
  const { length } = Array.from(password.normalize());
  if (length < PASSWORD_CHARACTERS_MIN)
    return `the password needs at least ${PASSWORD_CHARACTERS_MIN} characters: use a few words, or a password manager`;
  return length > PASSWORD_CHARACTERS_MAX
    ? `the password may have at most ${PASSWORD_CHARACTERS_MAX} characters`
    : null;
}
