/** The API requests of the editor. They always concern the current definitions, even on a page that shows the past. */

import { unknownConsequencesWarning } from '../../../../base/lib/text/unknown-consequences.ts';
import type {
  ChangeWarnings,
  DefinitionItem,
  DefinitionKind,
  PlannedChange,
} from '../../../../service/api/definitions.ts';
import type { SubscriptionPreview } from '../../../../service/api/routing.ts';
import { messageOf } from '../../../core/data.ts';
import { nounOf } from '../../../core/nouns.ts';
import { fetchResponse, RequestError } from '../../../core/request.ts';
import type { Definition } from '../words.ts';

const TIMEOUT_MS = 30_000;

type Headers = Readonly<Record<string, string>>;

export async function request<T>(
  method: string,
  path: string,
  options: { readonly body?: unknown; readonly headers?: Headers; readonly signal?: AbortSignal },
): Promise<T> {
  const { body, signal = AbortSignal.timeout(TIMEOUT_MS) } = options;
  const json = 'application/json';
  const headers = { Accept: json, 'Content-Type': json, ...options.headers };
  const sent = body === undefined ? {} : { body: JSON.stringify(body) };
  const answer = await fetchResponse(path, { method, headers, cache: 'no-store', ...sent }, signal);
  return (await answer.json()) as T;
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof RequestError && error.status === status;
}

function pathOf(kind: DefinitionKind, name: string): string {
  // A browser would resolve an empty name, `.` or `..` as part of the path, and request a different resource.
  if (/^\.{0,2}$/.test(name)) throw new RequestError(400, 'name: type a name.');
  return `tocsin/v1/definitions/${kind}/${encodeURIComponent(name.toWellFormed())}`;
}

/**
 * Returns the stored definition, or null if there is none. `position` selects among checks of the file that share a
 * name.
 */
export async function readItem(
  kind: DefinitionKind,
  name: string,
  position = 0,
): Promise<DefinitionItem | null> {
  if (position > 0) {
    const all = await request<readonly DefinitionItem[]>(
      'GET',
      `tocsin/v1/definitions/${kind}`,
      {},
    );
    return all.filter((each) => each.name === name)[position] ?? null;
  }
  // Tags keep each secret with its channel, whichever channels the user or another editor removes.
  const query = kind === 'people' || kind === 'receivers' ? '?tagged=true' : '';
  return request<DefinitionItem>('GET', pathOf(kind, name) + query, {}).catch((error: unknown) => {
    if (hasStatus(error, 404)) return null;
    throw error;
  });
}

/** Rejects if `name` cannot be the new name of a definition of this kind. */
export async function requireFreeName(kind: DefinitionKind, name: string): Promise<void> {
  if ((await readItem(kind, name)) === null) return;
  throw new RequestError(
    400,
    `name: a ${nounOf(kind)} with this name exists. Choose another name.`,
  );
}

/**
 * Renames a stored definition and its references, and returns the server's warnings. Rejects with a message about the
 * key `name`.
 */
export async function renameItem(
  kind: DefinitionKind,
  from: string,
  to: string,
): Promise<readonly string[]> {
  try {
    const path = `${pathOf(kind, from)}/rename`;
    const answer = await request<Partial<DefinitionItem>>('POST', path, { body: { name: to } });
    return answer.warnings ?? [];
  } catch (error) {
    if (!hasStatus(error, 400) && !hasStatus(error, 409)) throw error;
    throw new RequestError(400, `name: ${messageOf(error).replace(/^(?:.*?": )?name: /i, '')}`);
  }
}

/**
 * Saves a definition, or deletes it if `definition` is null. The write succeeds only if the server still has the
 * version `over`; if `over` is null, only if the name is unused. The answer to a deletion has only warnings.
 */
export async function writeItem<Written extends Definition | null>(
  kind: DefinitionKind,
  name: string,
  definition: Written,
  over: DefinitionItem | null,
): Promise<Written extends null ? Partial<DefinitionItem> : DefinitionItem> {
  const headers = over === null ? { 'If-None-Match': '*' } : { 'If-Match': `"${over.version}"` };
  const method = definition === null ? 'DELETE' : 'PUT';
  const options = { headers, body: definition ?? undefined };
  return request(method, pathOf(kind, name), options);
}

/**
 * Asks for the warnings about a change of the definition `over`, which is null for a new definition. A failed dry run
 * must not prevent the write, so it gives a warning that the consequences are unknown. If the request itself is refused, as
 * for a missing name or scope, there is no warning, because the write is refused too.
 */
export async function dryRun(
  kind: DefinitionKind,
  name: string,
  body: PlannedChange,
  over: DefinitionItem | null,
): Promise<ChangeWarnings> {
  const headers: Headers = over === null ? { 'If-None-Match': '*' } : {};
  try {
    return await request('POST', `${pathOf(kind, name)}/dry-run`, { body, headers });
  } catch (error) {
    const isRefused = [400, 401, 403].some((status) => hasStatus(error, status));
    const warnings = isRefused ? [] : [unknownConsequencesWarning('the dry run has failed')];
    return { warnings, existing: [] };
  }
}

/** Asks what an unsaved subscription would do. If `onlyFiring` is false, the preview also covers the last day. */
export function previewSubscription(
  subscription: object,
  signal: AbortSignal,
  onlyFiring = true,
): Promise<SubscriptionPreview> {
  const body = { subscription, onlyFiring };
  return request('POST', 'tocsin/v1/subscription-preview', { body, signal });
}
