/** A link that downloads a file from the server, however the user has signed in. */

import type { ComponentChildren } from 'preact';
import { serverUrl } from '../core/address.ts';
import { serverPath, type Resource } from '../core/api.ts';
import { authorization } from '../core/credentials.ts';
import { fetchResponse } from '../core/request.ts';
import { showError } from './show-error.ts';

const MINUTE_MS = 60_000;

interface DownloadLinkProps {
  readonly path: Resource<unknown>;
  /** The name of the saved file. */
  readonly file: string;
  readonly kind?: 'plain' | 'quiet';
  readonly title?: string;
  readonly children: ComponentChildren;
}

export function DownloadLink({ children, file, kind = 'quiet', path, title }: DownloadLinkProps) {
  return (
    <a
      class={`button ${kind}`}
      href={serverUrl(serverPath(path))}
      download={file}
      title={title}
      onClick={(event) => void downloadWithToken(event, serverPath(path), file)}
    >
      {children}
    </a>
  );
}

/**
 * Downloads a file with the page's token. A browser adds a password to a plain link by itself, but not a token. Without
 * a token, this does nothing and the link is followed.
 */
async function downloadWithToken(event: Event, path: string, download: string): Promise<void> {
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
