/** Applies the changes of `--set` and `--without` to the definitions that the API owns. */

import { isFields, Scalar, type Value } from '#base/schema/tree.ts';
import { leftOutReceiver } from '#commands/config/config.ts';
import {
  hasIntegrations,
  type Definition,
  type DefinitionKind,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import {
  comingOf,
  readDefinition,
  refusedDefinition,
  type DefinitionContext,
} from '#config/definitions/read.ts';
import { hiddenValue, shownDefinition } from '#config/definitions/written.ts';
import { withEdit, type Edit } from '#config/edits.ts';
import { parseYaml } from '#config/files/yaml.ts';
import { readConfig } from '#config/read.ts';
import { redactSecrets } from '#config/redact.ts';
import { targetsOf, usesOf } from '#fold/admin/definitions/references.ts';
import { sectionsOf, type Put } from '#replay/recording/definitions.ts';
import { ChangeRefused } from '#replay/what-if/changes.ts';
import type { DefinitionEdit } from '#replay/what-if/definitions.ts';
import type { AppliedConfig } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import {
  NOT_VALID_WITH_SECRETS,
  withSecretsInForce,
  type Masked,
} from '#tools/plan/secrets-in-force.ts';
import { withoutSecrets } from './edit-problems.ts';

/**
 * Returns the definition with those `edits` applied whose paths name it, and adds them to `used`. A path with a numeric
 * position always refers to an item of the file, never to a definition. With `keepsSecrets`, the edits change no secret.
 */
export function withEditsInDefinition(
  put: Put,
  applied: AppliedConfig['command'],
  edits: readonly Edit[],
  { keepsSecrets, used }: { readonly keepsSecrets: boolean; readonly used: Set<Edit> },
): Put {
  const { definition, kind, name } = put;
  const own = edits.filter(({ path }) => `${path.join('.')}.`.startsWith(`${kind}.${name}.`));
  if (own.length === 0) return put;
  const { found, text } = editedText(put, own);
  if (found.length === 0) return put;
  // Treat whatever the definition already names as existing. The same command may define it, so `applied` may not have
  // it yet.
  const coming = comingOf(usesOf(definition).flatMap(targetsOf));
  const contextOf = (source: string): DefinitionContext => {
    const file = hasIntegrations(kind)
      ? readConfig(source, { file: applied.origin, isRecorded: true, isSimulated: true })
      : null;
    return { applied, classicNames: false, coming, ...(file?.ok && { global: file.global }) };
  };
  const read = readDefinition(kind, name, text, contextOf(applied.source));
  if (!read.ok) {
    const shown = withParts(put, { text: shownDefinition(kind, definition.text) });
    const masked = readDefinition(
      kind,
      name,
      editedText(shown, own).text,
      contextOf(redactSecrets(applied.source)),
    );
    const problems = withoutSecrets(read.problems, masked.ok ? [] : masked.problems);
    const { message } = refusedDefinition(kind, problems);
    throw new ChangeRefused(`with ${found.map((edit) => edit.text).join(', ')}: ${message}`);
  }
  for (const edit of found) used.add(edit);
  const putOf = (edited: Definition): Put => ({
    ...put,
    definition: { ...edited, attachment: definition.attachment },
  });
  if (!keepsSecrets) return putOf(read.definition);
  const masked = (json: string): Masked => [JSON.parse(json), hiddenValue(kind, JSON.parse(json))];
  const keptText = JSON.stringify(
    withSecretsInForce(masked(read.definition.text), masked(definition.text), [kind, [name]]),
  );
  if (keptText === read.definition.text) return putOf(read.definition);
  const kept = readDefinition(kind, name, keptText, contextOf(applied.source));
  if (!kept.ok)
    throw new ChangeRefused(`with the edits, ${kind}/${name} ${NOT_VALID_WITH_SECRETS}`);
  return putOf(kept.definition);
}

/** Returns the JSON of a definition with the edits applied, and the edits whose paths exist in it. */
function editedText(
  put: Put,
  edits: readonly Edit[],
): { readonly text: string; readonly found: readonly Edit[] } {
  let sections = parseYaml(JSON.stringify(sectionsOf([put]))).root;
  const found: Edit[] = [];
  for (const edit of edits) {
    const edited = isFields(sections) ? withEdit(sections, edit) : null;
    if (edited !== null) found.push(edit);
    sections = edited ?? sections;
  }
  const [item] = (jsonOf(sections) as Record<string, unknown[]>)[put.kind] ?? [];
  return { text: JSON.stringify(item), found };
}

function jsonOf(value: Value): unknown {
  if (value instanceof Scalar) {
    const isTyped =
      value.plain && /^(true|false|-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?)$/i.test(value.text);
    return isTyped ? JSON.parse(value.text.toLowerCase()) : value.text;
  }
  if (!isFields(value)) return value?.map(jsonOf) ?? null;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, jsonOf(each)]));
}

/**
 * Returns the edit of definitions for `--without THING:NAME`. Returns null if a definition can neither be nor name that
 * kind of thing.
 */
export function withoutInDefinitions(thing: string, name: string): DefinitionEdit | null {
  const is = (put: Put, kind: DefinitionKind): boolean => put.kind === kind && put.name === name;
  switch (thing) {
    case 'check':
    case 'heartbeat':
    case 'intake':
    case 'subscription':
      return (put) => (is(put, `${thing}s`) ? { ...put, definition: null } : put);
    case 'receiver':
      return (put) => {
        const { receivers } = put.definition.model;
        if (receivers === undefined || put.name !== name) return put;
        return withParts(put, { model: { receivers: leftOutReceiver(receivers) } });
      };
    case 'interval':
      return (put) => {
        // The interval itself stays, as it does in a file. Returning a copy tells the caller that the name exists.
        if (is(put, 'time_intervals')) return { ...put };
        const { schedules } = put.definition.model;
        if (schedules === undefined)
          return withRoutes(put, (route) => withoutInterval(route, name));
        const rotations = schedules.rotations.map((rotation) => withoutInterval(rotation, name));
        if (isSameData(rotations, schedules.rotations)) return put;
        return withParts(put, { model: { schedules: { ...schedules, rotations } } });
      };
    case 'escalation':
      return (put) =>
        is(put, 'escalations')
          ? { ...put }
          : withRoutes(put, (route) =>
              route.escalation === name ? { ...route, escalation: '' } : route,
            );
    default:
      return null;
  }
}

/** Returns a route or a rotation that no longer uses the time interval `name`. */
export function withoutInterval<
  Timed extends Pick<WrittenRoute, 'activeIntervals' | 'muteIntervals'>,
>(timed: Timed, name: string): Timed {
  return {
    ...timed,
    muteIntervals: timed.muteIntervals.filter((each) => each !== name),
    activeIntervals: timed.activeIntervals.filter((each) => each !== name),
  };
}

function withParts(put: Put, parts: Partial<Definition>): Put {
  return { ...put, definition: { ...put.definition, ...parts } };
}

function withRoutes(put: Put, edit: (route: WrittenRoute) => WrittenRoute): Put {
  const all = (routes: readonly WrittenRoute[]): readonly WrittenRoute[] =>
    routes.map((route) => ({ ...edit(route), routes: all(route.routes) }));
  const routes = all(put.definition.routes);
  return isSameData(routes, put.definition.routes) ? put : withParts(put, { routes });
}
