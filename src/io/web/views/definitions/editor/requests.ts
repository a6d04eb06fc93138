/** The API requests of the editor. They always concern the current definitions, even on a page that shows the past. */

import { unknownConsequencesWarning } from '#base/lib/text/unknown-consequences.ts';
import type {
  ChangeWarnings,
  DefinitionItem,
  DefinitionKind,
  PlannedChange,
} from '#service/api/definitions.ts';
import type { FormMessage } from '#service/api/problems.ts';
import type { SubscriptionPreview } from '#service/api/routing.ts';
import { nameError, requireName } from '../../../core/name-error.ts';
import { nounOf } from '../../../core/nouns.ts';
import { call, hasStatus, RequestError } from '../../../core/request.ts';
import { warningsIn } from '../warnings/words.ts';
import type { Definition } from '../words.ts';
import { problemsOf, type KeyProblem } from './problems.ts';

const TIMEOUT_MS = 30_000;

/** Returns the problems for which the server has refused a draft. Returns none for any other error. */
export function problemsOfRefusal(error: unknown): readonly KeyProblem[] {
  return error instanceof RequestError && error.status === 400 ? problemsOf(error) : [];
}

/** Returns the input that names a definition. */
function named(name: string): { readonly name: string; readonly signal: AbortSignal } {
  requireName(name);
  return { name, signal: AbortSignal.timeout(TIMEOUT_MS) };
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
    const all = await call(`GET /definitions/${kind}`, {});
    return all.filter((each) => each.name === name)[position] ?? null;
  }
  // Tags keep each secret with its channel, whichever channels the user or another editor removes.
  const query = { tagged: kind === 'people' || kind === 'receivers' || null };
  return call(`GET /definitions/${kind}/{name}`, { ...named(name), query }).catch(
    (error: unknown) => {
      if (hasStatus(error, 404)) return null;
      throw error;
    },
  );
}

/** Rejects if `name` cannot be the new name of a definition of this kind. */
export async function requireFreeName(kind: DefinitionKind, name: string): Promise<void> {
  if ((await readItem(kind, name)) === null) return;
  throw nameError(`a ${nounOf(kind)} with this name exists. Choose another name.`);
}

/**
 * Renames a stored definition and its references, and returns the server's warnings. Rejects with a message about the
 * key `name`.
 */
export async function renameItem(
  kind: DefinitionKind,
  from: string,
  to: string,
): Promise<readonly FormMessage[]> {
  try {
    const body = { name: to };
    const answer = await call(`POST /definitions/${kind}/{name}/rename`, { ...named(from), body });
    return warningsIn(answer);
  } catch (error) {
    if (!(error instanceof RequestError) || ![400, 409].includes(error.status)) throw error;
    throw error.parts.problems?.[0]?.path === 'name' ? error : nameError(error.message);
  }
}

/**
 * Saves a definition, or deletes it if `definition` is null. The write succeeds only if the server still has the
 * version `over`; if `over` is null, only if the name is unused. An unchanged definition is not stored again, so the
 * audit trail reports no change. The answer to a deletion has only warnings.
 */
export async function writeItem<Written extends Definition | null>(
  kind: DefinitionKind,
  name: string,
  definition: Written,
  over: DefinitionItem | null,
): Promise<Written extends null ? Partial<DefinitionItem> : DefinitionItem> {
  const headers = over === null ? { 'If-None-Match': '*' } : { 'If-Match': `"${over.version}"` };
  const input = { ...named(name), headers };
  const answer = await (definition === null
    ? call(`DELETE /definitions/${kind}/{name}`, input)
    : call(`PUT /definitions/${kind}/{name}`, {
        ...input,
        query: { onlyIfChanged: true },
        body: definition,
      }));
  return answer as Written extends null ? Partial<DefinitionItem> : DefinitionItem;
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
  const headers: Record<string, string> = over === null ? { 'If-None-Match': '*' } : {};
  try {
    return await call(`POST /definitions/${kind}/{name}/dry-run`, {
      ...named(name),
      body,
      headers,
    });
  } catch (error) {
    const isRefused = [400, 401, 403].some((status) => hasStatus(error, status));
    if (isRefused) return {};
    const unknown = unknownConsequencesWarning('the dry run has failed');
    return { warningParts: [unknown] };
  }
}

/** Asks what an unsaved subscription would do. If `onlyFiring` is false, the preview also covers the last day. */
export function previewSubscription(
  subscription: Definition,
  signal: AbortSignal,
  onlyFiring = true,
): Promise<SubscriptionPreview> {
  const body = { subscription, onlyFiring };
  return call('POST /subscription-preview', { body, signal });
}
