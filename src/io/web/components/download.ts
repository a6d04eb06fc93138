/** Lets a link download a file from the server, however the user has signed in. */

import { authorization } from '../core/credentials.ts';
import { fetchResponse } from '../core/request.ts';
import { showError } from './show-error.ts';

const MINUTE_MS = 60_000;

/**
 * Downloads a file with the page's token. A browser adds a password to a plain link by itself, but not a token. Without
 * a token, this does nothing and the link is followed.
 */
export async function downloadWithToken(
  event: Event,
  path: string,
  download: string,
): Promise<void> {
  if (Object.keys(authorization()).length === 0) return;
  event.preventDefault();
  try {
    const answer = await fetchResponse(path, { headers: {} }, AbortSignal.timeout(MINUTE_MS));
    const href = URL.createObjectURL(await answer.blob());
    Object.assign(document.createElement('a'), { href, download }).click();
    setTimeout(() => URL.revokeObjectURL(href), MINUTE_MS);
  } catch (error) {
    showError(error);
  }
}
