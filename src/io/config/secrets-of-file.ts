/** Lists the secrets of a configuration file. A node proves that it knows them before it may join a cluster. */

import { isFields, Scalar, type Value } from '#base/schema/tree.ts';
import { namesFiles } from './files/named-files.ts';
import { Reader } from './reader.ts';
import { withoutUrlSecrets } from './redact.ts';
import { isSecret, keysOfItem } from './secret-keys.ts';
import { withSecretsOf, type Environment } from './secrets-of-environment.ts';

export interface FileSecrets {
  /** The secrets that the file holds itself, with the values of environment variables filled in. */
  readonly values: readonly string[];
  /** The files that hold further secrets, as the configuration file names them. */
  readonly files: readonly string[];
  /** If `values` is empty, every setting with its keys. Otherwise this list is empty. */
  readonly settings: readonly string[];
}

/** Kubernetes gives each pod its own tokens in this folder, so the members have no such file in common. */
const POD_TOKENS = '/var/run/secrets/';

/** Returns null if `source` is not valid YAML, or if it names a variable that `environment` lacks. */
export function secretsOfFile(source: string, environment: Environment): FileSecrets | null {
  const reader = new Reader(source, {
    file: '',
    classicNames: false,
    ignoresLater: () => true,
    isRecorded: true,
    prepare: (sections, found) => withSecretsOf(environment, sections, found),
  });
  if (reader.problems.length > 0) return null;
  const values: string[] = [];
  const files: string[] = [];
  const settings: string[] = [];
  const walk = (value: Value, keys: readonly string[]): void => {
    if (isFields(value)) {
      const own = keysOfItem(keys, value['name'] instanceof Scalar && value['name'].text);
      for (const [key, inner] of Object.entries(value)) walk(inner, [...own, key]);
    } else if (!(value instanceof Scalar)) {
      for (const item of value ?? []) walk(item, keys);
    } else if (value.text !== '') {
      const { text } = value;
      if (values.length === 0) settings.push(JSON.stringify([keys, text]));
      if (!namesFiles(keys)) {
        if (isSecret(keys) || withoutUrlSecrets(text, '') !== text) values.push(text);
      } else if (namesSharedSecret(keys) && !text.startsWith(POD_TOKENS)) files.push(text);
    }
  };
  walk(reader.sections, []);
  return { values, files, settings: values.length === 0 ? settings : [] };
}

/** Whether a key such as `password_file` names a file with a secret. A TLS key is left out, because each member may have its own. */
function namesSharedSecret(keys: readonly string[]): boolean {
  const key = keys.at(-1) ?? '';
  if (keys.some((each) => each.endsWith('tls_config'))) return false;
  return key === 'files' || isSecret(keys.with(-1, key.replace(/_file$/, '')));
}
