/**
 * Removes the secrets from the tables that the journal keeps. The journal outlives the log by a year, and so would every
 * credential in it.
 *
 * Each string in the settings of an integration or a monitor becomes a keyed hash, so that readers can still tell
 * whether two settings are equal, as `config diff` must. The key is derived from the cluster's link key,
 * which the journal does not hold. A cluster without a link key gets the plain mask, because a weak password could be
 * guessed from a hash without a key.
 */

import { createHmac } from 'node:crypto';
import type { Receiver } from '#commands/config/config.ts';
import { shownDefinition } from '#config/definitions/written.ts';
import { redactSecrets, SECRET, withoutUrlSecrets } from '#config/redact.ts';
import { obstacleKeysOf } from '#fold/alerting/notifications/obstacles.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { AppliedConfig, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { changedTable, emptyTable, get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import type { ObstacleRow } from '#state/tables/on-call/obstacles.ts';
import { LINK_KEY } from '#state/tables/secrets.ts';
import { maskedConfig, maskedList } from '../masked-config.ts';

/** A configuration as the journal keeps it. `sourceTag` is the keyed hash of the file's text, if there is a key. */
export type MaskedCommand = AppliedConfig['command'] & { readonly sourceTag?: string };

type Masked = Pick<State, 'config' | 'obstacles'>;

/** The length of a keyed hash, in characters of base64. */
const TAG_LENGTH = 12;

/** Masks one state after the other. What has not changed since the previous state keeps its masked object. */
export class Masks {
  #key: string | undefined;
  #items = new WeakMap<object, object>();
  #file = { source: '', redacted: '' };
  #original: Masked = { config: null, obstacles: emptyTable() };
  #masked: Masked = this.#original;

  /** Redacts the file of `state` ahead with `redact`, which can work in another thread. */
  async prepare(
    { config }: Pick<State, 'config'>,
    redact: (source: string) => Promise<string>,
  ): Promise<void> {
    const source = config?.command.source ?? '';
    if (source !== this.#file.source) this.#file = { source, redacted: await redact(source) };
  }

  *of({ config, obstacles, secrets }: Masked & Pick<State, 'secrets'>): Interruptible<Masked> {
    const key = get(secrets, LINK_KEY)?.value;
    const isSameConfig = key === this.#key && config === this.#original.config;
    if (isSameConfig && obstacles === this.#original.obstacles) return this.#masked;
    if (key !== this.#key) [this.#key, this.#items] = [key, new WeakMap()];
    const masked = isSameConfig ? this.#masked.config : config && (yield* this.#applied(config));
    this.#original = { config, obstacles };
    this.#masked = { config: masked, obstacles: yield* rekeyedObstacles(this.#original, masked) };
    return this.#masked;
  }

  *#applied({ at, command, index }: AppliedConfig): Interruptible<AppliedConfig> {
    const { config, externalUrl, source, templates } = command;
    if (source !== this.#file.source) this.#file = { source, redacted: redactSecrets(source) };
    const mask = (text: string): string => this.#mask(text);
    const masks = { secret: mask, url: mask, settings: this.#settings.bind(this) };
    const masked: MaskedCommand = {
      ...command,
      source: this.#file.redacted,
      ...(this.#key !== undefined && { sourceTag: this.#mask(source) }),
      externalUrl: externalUrl && withoutUrlSecrets(externalUrl, SECRET),
      config: yield* maskedConfig(config, masks, this.#items),
      // A template may have a URL or a token at any position.
      ...(templates && {
        templates: yield* maskedList(templates, this.#items, ({ text }) => ({ text: mask(text) })),
      }),
    };
    return { index, at, command: masked };
  }

  #settings(item: { readonly settings: string }): string {
    const settings = settingsOf(item);
    return JSON.stringify(settings, (name, value: unknown) =>
      // The setting `type` says whether a channel is a call or an SMS.
      typeof value !== 'string' || (name === 'type' && value === settings['type'])
        ? value
        : this.#mask(value),
    );
  }

  #mask(text: string): string {
    if (text === '') return '';
    if (this.#key === undefined) return SECRET;
    const hash = createHmac('sha256', `journal ${this.#key}`).update(text).digest('base64url');
    return hash.slice(0, TAG_LENGTH);
  }
}

/** Returns the obstacles under the keys that the masked settings give. Their own keys are hashes of credentials. */
function* rekeyedObstacles(
  { config, obstacles }: Masked,
  masked: AppliedConfig | null,
): Interruptible<State['obstacles']> {
  if (obstacles.size === 0) return obstacles;
  const integrationsIn = (applied: AppliedConfig | null): Receiver['integrations'] =>
    applied?.command.config.receivers.flatMap(({ integrations }) => integrations) ?? [];
  const maskedIntegrations = integrationsIn(masked);
  /** The original key for each new key; null if plain masks have given different channels the same key. */
  const originals = new Map<string, string | null>();
  for (const [i, integration] of integrationsIn(config).entries()) {
    yield;
    const twin = maskedIntegrations[i];
    const newKeys = twin && obstacleKeysOf(twin);
    for (const [obstacle, key] of obstacleKeysOf(integration)) {
      const newKey = newKeys?.get(obstacle);
      if (newKey === undefined) continue;
      originals.set(newKey, originals.has(newKey) && originals.get(newKey) !== key ? null : key);
    }
  }
  const rows = new Map<string, ObstacleRow>();
  for (const [newKey, key] of originals) {
    const row = key === null ? undefined : get(obstacles, key);
    if (row !== undefined) rows.set(newKey, row);
  }
  return changedTable(emptyTable(), rows);
}

/** The attachment is dropped: it has the keys of another API, so its secrets cannot be identified. */
export function maskedDefinition(row: DefinitionRow): DefinitionRow {
  return { ...row, text: shownDefinition(row.kind, row.text), attachment: '' };
}
