/** Answers the requests that the configuration thread receives. */

import { hash } from 'node:crypto';
import type { WrittenDefinitions } from '#base/ports/definitions.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import { alertmanagerConfig } from '#config/alertmanager-text.ts';
import { writtenDefinitions } from '#config/definitions/written.ts';
import { jsonOf, plainOf } from '#config/files/json.ts';
import { parseYaml } from '#config/files/yaml.ts';
import { globalIn } from '#config/read.ts';
import { redactSecrets } from '#config/redact.ts';
import type { Environment } from '#config/secrets-of-environment.ts';
import { secretsOfFile, type FileSecrets } from '#config/secrets-of-file.ts';
import { inParts, type ConfigInParts } from './config-parts.ts';
import {
  readConfiguration,
  type ConfigurationOptions,
  type ReadConfiguration,
} from './configuration.ts';

/** The answer to each kind of request. */
export interface Answers {
  /** The configuration file and all files that it refers to, ready for a reload to apply. */
  readonly read: ReadConfiguration<ConfigInParts>;
  /** The text of the configuration with its secrets removed. */
  readonly redact: string;
  /** The part of the configuration that Alertmanager supports, with its secrets removed. */
  readonly alertmanager: string;
  readonly definitions: WrittenDefinitions;
  readonly global: GlobalSettings;
  readonly secrets: FileSecrets | null;
  /** A hash of the text without its comments, layout and order of keys. Null if the text is not valid YAML. */
  readonly settingsHash: string | null;
}

export interface Subjects {
  readonly read: ConfigurationOptions;
  readonly redact: string;
  readonly alertmanager: string;
  readonly definitions: string;
  readonly global: { readonly source: string; readonly environment: Environment };
  readonly secrets: Subjects['global'];
  readonly settingsHash: string;
}

export type ConfigRequest = {
  readonly [Kind in keyof Subjects]: { readonly kind: Kind; readonly about: Subjects[Kind] };
}[keyof Subjects];

export type ConfigAnswer = { readonly value: Answers[keyof Answers] } | { readonly error: string };

export async function answerTo({ about, kind }: ConfigRequest): Promise<ConfigAnswer> {
  try {
    switch (kind) {
      case 'read': {
        const read = await readConfiguration(about);
        return { value: read.ok ? { ...read, command: inParts(read.command) } : read };
      }
      case 'redact':
        return { value: redactSecrets(about) };
      case 'definitions':
        return { value: writtenDefinitions(about) };
      case 'global':
        return { value: globalIn(about.source, about.environment) };
      case 'secrets':
        return { value: secretsOfFile(about.source, about.environment) };
      case 'settingsHash': {
        const { faults, misreadings, root } = parseYaml(about);
        const isValid = faults.length + misreadings.length === 0;
        return { value: isValid ? hash('sha256', jsonOf(plainOf(root))) : null };
      }
      case 'alertmanager':
        return { value: alertmanagerConfig(about) };
    }
  } catch (error) {
    return { error: (error as Error).message };
  }
}
