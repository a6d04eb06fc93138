/**
 * Explains why an imported item collides with a definition on the node, and how to fix that. After a collision nothing
 * may be applied, because the imported schedules and policies would page the node's definition in the item's place.
 */

import { definitionKey, NOTIFIED_KINDS, singular } from '#commands/config/definitions.ts';
import { keyOf, titleOf, type FileItem } from '../client/definition-file.ts';
import { emailOf } from './apply-record.ts';

export interface NodeDefinition {
  readonly name: string;
  readonly owner: string;
  readonly definition?: unknown;
}

/** The definitions that the cluster has, keyed by `KIND/NAME`. */
export type NodeDefinitions = ReadonlyMap<string, NodeDefinition>;

/** Explains a collision with a definition of the API that has the item's kind and name. */
export function apiCollision(item: FileItem): string {
  const hint = `${renameHint(item)}, or add --overwrite ${keyOf(item)}`;
  return item.located(`name: the node has ${titleOf(item)} from another source (hint: ${hint})`);
}

/** Explains a collision with `inConfig`, the configuration file's definition that has the item's kind and name. */
export function configCollision(item: FileItem, inConfig: unknown): string {
  const has = `name: the configuration file already has ${titleOf(item)}`;
  const removeHint = `delete the imported ${singular(item.kind)} from this file`;
  if (item.kind !== 'people') {
    const hint = `to have both, ${renameHint(item)}; to use only the ${singular(item.kind)} of the configuration file, ${removeHint}`;
    return item.located(`${has} (hint: ${hint})`);
  }
  const configured = emailOf(inConfig);
  const imported = emailOf(item.definition);
  const samePersonHint =
    imported === undefined
      ? removeHint
      : `set "email: ${imported}" in the configuration file and reload, or ${removeHint}`;
  const hint = `if they are two people, ${renameHint(item)}; if they are the same person, ${samePersonHint}`;
  const but = configured === imported ? 'and' : 'but';
  return item.located(
    `${has} with ${emailText(configured)}, ${but} the imported person has ${emailText(imported)} (hint: ${hint})`,
  );
}

/** Explains the collisions of items with a receiver, person or schedule that has the item's name but another kind. */
export function kindCollisions(items: readonly FileItem[], stored: NodeDefinitions): string[] {
  return items
    .filter(({ kind }) => NOTIFIED_KINDS.includes(kind))
    .flatMap((item) => {
      const kind = NOTIFIED_KINDS.find(
        (each) => each !== item.kind && stored.has(definitionKey(each, item.name)),
      );
      if (kind === undefined) return [];
      return item.located(
        `name: the node already has ${titleOf({ ...item, kind })}, which a policy would page in place of the imported ${singular(item.kind)} (hint: ${renameHint(item)})`,
      );
    });
}

/** Explains the collisions of imported people with a person of the configuration file who has the same `email`. */
export function emailCollisions(items: readonly FileItem[], stored: NodeDefinitions): string[] {
  const nameByEmail = new Map(
    [...stored]
      .filter(([key, { name, owner }]) => owner === 'file' && key === definitionKey('people', name))
      .map(([, { definition, name }]) => [emailOf(definition), name]),
  );
  return items.flatMap((item) => {
    const email = emailOf(item.definition);
    const name = email === undefined ? undefined : nameByEmail.get(email);
    if (name === undefined) return [];
    const hint = `to use that person, change the name ${JSON.stringify(item.name)} to ${JSON.stringify(name)} in names.yml and convert again`;
    return item.located(
      `email: ${titleOf({ ...item, name })} of the configuration file already has ${emailText(email)} (hint: ${hint})`,
    );
  });
}

function renameHint({ kind }: FileItem): string {
  return `give the imported ${singular(kind)} another name in names.yml and convert again`;
}

function emailText(email: string | undefined): string {
  return email === undefined ? 'no email' : `the email ${email}`;
}
