/**
 * Serves `PUT` and `DELETE` of a definition, including their `If-Match` and `If-None-Match` preconditions, the rename of
 * a definition, their dry run, the dependents, and the export of all definitions that the API owns.
 */

import type { Context } from 'hono';
import { detailOf, warningFields, worded } from '#base/lib/text/form-messages.ts';
import { isObject } from '#base/lib/text/json-values.ts';
import { withNeededTags } from '#base/lib/text/needed-tags.ts';
import { TOO_LARGE_FOR_DRY_RUN } from '#base/lib/text/unknown-consequences.ts';
import type { DefinitionsChanged, ValidatedDraft, WantedChange } from '#base/ports/definitions.ts';
import type { FormMessage, Warning } from '#base/ports/forms.ts';
import {
  DEFINITION_KINDS,
  DEFINITION_TEXT_MAX,
  definitionKey,
  singular,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import {
  KIND_OPERATIONS,
  plannedChangeSchema,
  REFERENCE_OPERATIONS,
  renameSchema,
  type ChangeWarnings,
  type Dependents,
} from '#service/api/definitions.ts';
import { API } from '#service/api/operations.ts';
import { dependentsOf, inUseText, lossesWithoutSubscription } from '#service/queries/dependents.ts';
import { definitionWarnings } from '#service/queries/shards/shard-writes.ts';
import { fileConfigOf, hasItem, isInFile } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonText, problem, problemIn, refusedChange, textStream } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { definedItem, definedRows, entityTag, notFoundText, oneItemText } from './definitions.ts';
import { principalOf } from './identity.ts';
import { planRename } from './renaming.ts';

export function definitionChangeRoutes(serve: Serve, modules: HttpModules): void {
  for (const [kind, operations] of KIND_OPERATIONS) {
    serve(operations.put, (c) => put(c, modules, kind));
    serve(operations.delete, async (c) => done(c, await remove(c, modules, kind)));
  }
  for (const [kind, operations] of REFERENCE_OPERATIONS) {
    serve(operations.rename, async (c) => {
      const to = renameSchema.safeParse(c.get('body')).data?.name;
      if (to === undefined) return problem(c, 400, 'the body must be {"name": "NEW NAME"}');
      return done(c, await rename(c, modules, { kind, to }));
    });
    serve(operations.dryRun, (c) => dryRun(c, modules, kind));
    serve(operations.dependents, async (c) => {
      const name = c.req.param('name') ?? '';
      const found = await dependents(c, modules, { kind, name });
      return found === null ? problem(c, 404, notFoundText(kind, name)) : c.json(found);
    });
  }
  serve(API.definitions.export, (c) => {
    const text = exportText(modules.node.view().state, modules, c.req.query('tagged') === 'true');
    return textStream(c, 'application/yaml; charset=utf-8', text);
  });
}

function* exportText(state: State, modules: HttpModules, isTagged: boolean): Generator<string> {
  for (const kind of DEFINITION_KINDS) {
    let heading = `${kind}:\n`;
    for (const row of definedRows(state, kind)) {
      const json = exportedJson(row, modules, linkKeyOf(state), isTagged);
      yield heading + modules.definitionYaml(json);
      heading = '';
    }
  }
}

/** The masks of a receiver stay plain unless the client asks for tags, because programs look for `<secret>`. */
function exportedJson(
  row: DefinitionRow,
  modules: HttpModules,
  tagKey: string | undefined,
  isTagged: boolean,
): string {
  const jsonWith = (key?: string): string => definedItem(row, modules, key).json;
  if (isTagged) return jsonWith(tagKey);
  return row.kind === 'people' ? withNeededTags(jsonWith(), jsonWith(tagKey)) : jsonWith();
}

async function put(
  c: Context<HttpEnv>,
  modules: HttpModules,
  kind: DefinitionKind,
): Promise<Response> {
  const name = c.req.param('name') ?? '';
  const value = c.get('body');
  if (!isObject(value)) {
    return problem(c, 400, `the body must be a JSON object: one item of ${kind}`);
  }
  if (lengthOf(value) > DEFINITION_TEXT_MAX) return tooLong(c, kind);
  const onlyIfChanged = c.req.query('onlyIfChanged') === 'true';
  const changed = await change(c, modules, { kind, name, value, onlyIfChanged });
  if (changed instanceof Response) return changed;
  const { before, state, version } = changed;
  const ofShards = await c.get('work').steps(definitionWarnings(state, kind));
  const warnings = [...changed.warnings, ...ofShards];
  const key = definitionKey(kind, name);
  const row = get(state.definitions, key);
  // Show the definition as this request stored it, even if a later change has already been applied.
  const stored = changed.definitions[0] ?? row ?? { text: '{}' };
  const item = definedItem({ ...stored, kind, name, version }, modules);
  const itemText = await c.get('work').steps(oneItemText(state, kind, item, modules));
  c.header('ETag', entityTag(version));
  c.status(get(before.definitions, key) === undefined ? 201 : 200);
  const end = warnings.length === 0 ? '}' : `,${JSON.stringify(warningFields(warnings)).slice(1)}`;
  return jsonText(c, [itemText.slice(0, -1) + end]);
}

/** The warnings about a change, or the response that refuses the change. */
type Outcome = readonly Warning[] | Response;

function done(c: Context<HttpEnv>, warnings: Outcome): Response {
  if (warnings instanceof Response) return warnings;
  return c.json({ ok: true, ...warningFields(warnings) });
}

/** An invalid draft gets status 200 and a `refusal`, because a form asks while the user is still typing. */
async function dryRun(
  c: Context<HttpEnv>,
  modules: HttpModules,
  kind: DefinitionKind,
): Promise<Response> {
  const asked = plannedChangeSchema.safeParse(c.get('body')).data;
  if (asked === undefined)
    return problem(c, 400, 'the body must be {"definition"?: {…} or null, "name"?: "NEW NAME"}');
  const { definition, name: to } = asked;
  const name = c.req.param('name') ?? '';
  const trySaving = async (value: object): Promise<Outcome> => {
    if (lengthOf(value) > DEFINITION_TEXT_MAX) return tooLong(c, kind);
    const changed = await change(c, modules, { kind, name, value }, true);
    if (changed instanceof Response) return changed;
    const ofShards = await c.get('work').steps(definitionWarnings(changed.state, kind));
    return [...changed.warnings, ...ofShards];
  };
  const outcomes = [
    definition ? await trySaving(definition) : [],
    definition === null ? await remove(c, modules, kind, true) : [],
    to === undefined ? [] : await rename(c, modules, { kind, to }, true),
  ];
  const refused = outcomes.find((each) => each instanceof Response);
  if (refused !== undefined && ![400, 404, 409, 412].includes(refused.status)) return refused;
  const all = outcomes.flatMap((each) => (each instanceof Response ? [] : each));
  const row = get(modules.node.view().state.definitions, definitionKey(kind, name));
  const ofStored =
    row && definition && all.length > 0 ? await trySaving(JSON.parse(row.text) as object) : [];
  const refusal = refused && { refusal: (await problemIn(refused)) ?? '' };
  return c.json({ ...byCause(all, ofStored instanceof Response ? [] : ofStored), ...refusal }, 200);
}

/** Separates the warnings that a change causes from the warnings that the stored definition has too. */
function byCause(all: readonly Warning[], ofStored: readonly Warning[]): ChangeWarnings {
  // A gap that has begun is reported with the present time, so the seconds of two dry runs may differ.
  const keyOf = (each: Warning): string => detailOf(each).replaceAll(/(T\d\d:\d\d):\d\d/g, '$1');
  const known = new Set(ofStored.map(keyOf));
  // This warning is about the dry run, and not about the stored definition.
  known.delete(TOO_LARGE_FOR_DRY_RUN.detail);
  const existing = warningFields(all.filter((each) => known.has(keyOf(each))));
  return {
    ...warningFields(all.filter((each) => !known.has(keyOf(each)))),
    existingParts: existing.warningParts,
    ...(all.includes(TOO_LARGE_FOR_DRY_RUN) && { isIncomplete: true }),
  };
}

async function remove(
  c: Context<HttpEnv>,
  modules: HttpModules,
  kind: DefinitionKind,
  isDryRun = false,
): Promise<Outcome> {
  const name = c.req.param('name') ?? '';
  const changed = await change(c, modules, { kind, name, value: null }, isDryRun);
  if (changed instanceof Response) return changed;
  const before = { ...stateAtTime(modules), state: changed.before };
  // The general warnings know only of policies, and their hints are about the routes of the file.
  return kind === 'subscriptions'
    ? c.get('work').steps(lossesWithoutSubscription(before, name))
    : changed.warnings;
}

/** Returns null if there is no such definition. */
async function dependents(
  c: Context<HttpEnv>,
  modules: HttpModules,
  { kind, name }: Pick<WantedChange, 'kind' | 'name'>,
): Promise<Dependents | null> {
  const at = stateAtTime(modules);
  const config = at.state.config?.command.config;
  if (config === undefined || !hasItem(config, kind, name)) return null;
  return c.get('work').steps(dependentsOf(at, kind, name, at.now + modules.node.time().offsetMs));
}

/** Returns the model of a draft that is not to be saved, or the response that a `PUT` of it would get. */
export async function validatedDraft(
  c: Context<HttpEnv>,
  { definitions }: Pick<HttpModules, 'definitions'>,
  draft: WantedChange & { readonly value: object },
): Promise<Extract<ValidatedDraft, { readonly ok: true }> | Response> {
  if (lengthOf(draft.value) > DEFINITION_TEXT_MAX) return tooLong(c, draft.kind);
  const validated = await definitions.validate(draft);
  return validated.ok ? validated : refusedChange(c, validated);
}

function tooLong(c: Context<HttpEnv>, kind: DefinitionKind): Response {
  const whole = `the ${singular(kind)}`;
  const excess = `has over ${DEFINITION_TEXT_MAX} characters`;
  return invalid(c, worded(`${whole}: ${excess}`, '', { message: `${whole} ${excess}` }));
}

function invalid(c: Context<HttpEnv>, parts: FormMessage): Response {
  return problem(c, 400, parts.detail, { problems: [parts] });
}

async function rename(
  c: Context<HttpEnv>,
  { definitions, node, parseMatchers }: HttpModules,
  { kind, to }: { readonly kind: DefinitionKind; readonly to: string },
  isDryRun = false,
): Promise<Outcome> {
  // No URL can have such a name as a segment, so nobody could read or delete the definition afterwards.
  if (/^\.\.?$|\p{Cs}/u.test(to))
    return invalid(
      c,
      worded(`${JSON.stringify(to)} cannot be the name of a definition`, '', { path: 'name' }),
    );
  const from = c.req.param('name') ?? '';
  let ofReferences: readonly Warning[] = [];
  const changed = await definitions.change<string>(
    async (state) => {
      const situation = { state, now: logTimeNow(node), parseMatchers };
      const planned = await c.get('work').steps(planRename(situation, kind, from, to));
      if ('declined' in planned) return planned;
      ofReferences = planned.warnings;
      return planned.changes;
    },
    principalOf(c, { node }),
    { isDryRun },
  );
  if ('declined' in changed) return problem(c, 409, changed.declined);
  if (!changed.ok) return refusedChange(c, changed);
  return [...changed.consequences, ...ofReferences];
}

/** Returns the length of a value as JSON, or Infinity if it is nested too deeply to be serialized. */
function lengthOf(value: object): number {
  try {
    return JSON.stringify(value).length;
  } catch {
    return Infinity;
  }
}

async function change(
  c: Context<HttpEnv>,
  modules: HttpModules,
  wanted: WantedChange,
  isDryRun = false,
): Promise<Extract<DefinitionsChanged, { readonly ok: true }> | Response> {
  const { kind, name } = wanted;
  const changed = await modules.definitions.change<string>(
    (state) => {
      const config = state.config?.command.config;
      const isOfFile = config !== undefined && isInFile(fileConfigOf(config), kind, name);
      const version = get(state.definitions, definitionKey(kind, name))?.version;
      // Skip the preconditions if the request fails anyway. RFC 9110, 13.2.1 gives that error precedence over a 412.
      const isMoot = isOfFile || (wanted.value === null && version === undefined);
      const failure = isMoot ? null : failedPrecondition(c, wanted, version);
      return failure === null ? [wanted] : { declined: failure };
    },
    principalOf(c, modules),
    { isDryRun },
  );
  if ('declined' in changed) return problem(c, 412, changed.declined);
  if (changed.ok) return changed;
  // The message of the fold names only the first user.
  const found = changed.code === 'in-use' ? await dependents(c, modules, wanted) : null;
  if (found === null || found.count <= 1) return refusedChange(c, changed);
  return problem(c, 409, inUseText(titleOf(kind, name), found));
}

function failedPrecondition(
  c: Context<HttpEnv>,
  { kind, name }: WantedChange,
  version: number | undefined,
): string | null {
  // Accept weak and unquoted entity tags too: a compressing proxy weakens a tag, and people omit the quotes.
  const matches = (header: string): boolean =>
    version !== undefined &&
    header.split(',').some((tag) => ['*', `${version}`].includes(tag.replace(/W\/|["\s]/g, '')));
  const wanted = c.req.header('If-Match');
  const unwanted = c.req.header('If-None-Match');
  const title = `the ${singular(kind)} ${JSON.stringify(name)}`;
  if (wanted !== undefined && !matches(wanted)) {
    if (version === undefined) return `If-Match failed, ${notFoundText(kind, name)}`;
    return `${title} has version ${version} now, which If-Match does not name: read it again`;
  }
  if (unwanted === undefined || !matches(unwanted)) return null;
  return `${title} exists already, with version ${version}`;
}
