/** Names the author of a silence or an override. */

/** A client can send any name as the author. So the authenticated user stands beside that name, unless both are equal. */
export function authorText(author: string, user: string | undefined): string {
  return user === undefined || user === author ? author : `${author} (signed in as ${user})`;
}
