/**
 * Decides which keys of a configuration hold secrets.
 *
 * If a schema names the key, the schema decides, through `secret()` of `schema/fields.ts`. Only a key that the user has
 * chosen, such as the name of a header, is classified by how its name looks.
 */

import { DEAD_MANS_SWITCH } from '#base/lib/text/dead-mans-switch.ts';
import { SECRET_NAME } from '#base/lib/text/secret-names.ts';
import { jsonSchemaOf, type JsonSchema } from '#base/schema/json-schema.ts';
import { formsBelow } from './definitions/tree.ts';
import { SECTIONS } from './sections.ts';

/** Matches the names of headers whose values are secrets. */
const SECRET_HEADER = /auth(?!or\b)|cookie|token|secret|key|password|signature/i;

/**
 * Matches the maps whose values appear in alerts, and so are never secrets. For example, a label called `key` is not a
 * secret.
 */
const PUBLIC_MAPS = /^((external_)?labels|annotations|match|match_re|(source|target)_match(_re)?)$/;

/** A node in the tree of all schemas. A list and its items share one node. */
interface SchemaNode {
  readonly isSecret: boolean;
  /** The child nodes, by the keys that the schemas name at this node. */
  readonly named: ReadonlyMap<string, () => SchemaNode>;
}

/** The tree takes up to 2 MB, which a small container needs for alerts. So it is built anew after a garbage collection. */
let cached: WeakRef<SchemaNode> | undefined;

/** Stands for the section `monitors` in the paths of the dead man's switch, which has one secret more than other monitors. */
const SWITCH_SECTION = `monitors/${DEAD_MANS_SWITCH}`;

/** Returns the keys with which the paths inside a map begin. `keys` lead to the map, and `name` is its key `name`. */
export function keysOfItem(keys: readonly string[], name: unknown): readonly string[] {
  const isSwitch =
    name === DEAD_MANS_SWITCH && keys.filter((key) => key !== '<<').join() === 'monitors';
  return isSwitch ? [SWITCH_SECTION] : keys;
}

/**
 * Returns whether the value at a path is a secret. The path has only keys, without list indexes, and begins with a
 * section, or with the result of {@link keysOfItem}.
 */
export function isSecret(path: readonly string[]): boolean {
  const keys = path.filter((key) => key !== '<<');
  if (keys[0] === SWITCH_SECTION)
    return keys.slice(1).join() === 'http,url' || isSecret(keys.with(0, 'monitors'));
  let top = cached?.deref();
  if (top === undefined) cached = new WeakRef((top = rootNode()));
  let node: SchemaNode = top;
  let lastNamed: SchemaNode = top;
  let isNamed = false;
  for (const key of keys) {
    const next = node.named.get(key)?.();
    isNamed = next !== undefined;
    if (node.named.size > 0) lastNamed = node;
    node = next ?? UNKNOWN;
  }
  return isNamed ? node.isSecret : looksSecret(keys, lastNamed);
}

/**
 * Guesses from its name whether a key that no schema names holds a secret. `around` is the nearest enclosing map whose
 * keys a schema names.
 */
function looksSecret(keys: readonly string[], around: SchemaNode): boolean {
  const [key = '', parent = ''] = keys.toReversed();
  // Checks have no secrets, although their inputs and levels may have names such as `tokens`.
  if (keys[0] === 'checks' || keys.slice(0, -1).some((each) => PUBLIC_MAPS.test(each)))
    return false;
  if (SECRET_NAME.test(key) || parent === 'proxy_connect_header') return true;
  if (parent.endsWith('headers')) return SECRET_HEADER.test(key);
  return around.named.get(key)?.().isSecret === true;
}

const UNKNOWN: SchemaNode = { isSecret: false, named: new Map() };

/** The schema of a section is built on first use, so that a file pays only for the sections that it has. */
function rootNode(): SchemaNode {
  const named = Object.entries(SECTIONS).map(([key, each]) => {
    const forms = (): readonly JsonSchema[] => formsBelow([{ items: jsonSchemaOf(each) }], null);
    return [key, lazyNode(forms)] as const;
  });
  return { isSecret: false, named: new Map(named) };
}

/**
 * Returns the node for some alternative schemas. Child nodes are created on first use, because the schema of routes is
 * recursive.
 */
function nodeOf(own: readonly JsonSchema[]): SchemaNode {
  const forms = [...own, ...formsBelow(own, null)];
  const keys = forms.flatMap(({ properties = {} }) => Object.keys(properties));
  const named = keys.map((key) => [key, lazyNode(() => formsBelow(forms, key))] as const);
  return { isSecret: own.some(({ writeOnly }) => writeOnly), named: new Map(named) };
}

function lazyNode(forms: () => readonly JsonSchema[]): () => SchemaNode {
  let node: SchemaNode | undefined;
  return () => (node ??= nodeOf(forms()));
}
