/** Reads the file of `--cluster.tls-config`. */

import path from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { standardYaml } from '#config/compose.ts';
import { readConfigText } from '#config/files/file.ts';
import { problemText } from '#config/problems.ts';
import type { DaemonOptions } from '#daemon/app/options.ts';

/** An optional string. An empty string counts as absent. */
const optionalText = z
  .string()
  .nullish()
  .transform((text) => text || undefined);

const clusterTls = z.object({
  tls_server_config: z.object({
    cert_file: z.string().min(1),
    key_file: z.string().min(1),
    client_ca_file: optionalText,
  }),
  tls_client_config: z
    .object({
      cert_file: optionalText,
      key_file: optionalText,
      ca_file: optionalText,
      server_name: optionalText,
      insecure_skip_verify: z.boolean().nullish(),
    })
    .refine(
      (client) => (client.cert_file === undefined) === (client.key_file === undefined),
      'cert_file and key_file belong together',
    )
    .nullish(),
});

/**
 * Reads Alertmanager's TLS configuration for cluster traffic, and returns it as Tocsin's peer TLS options. Returns an
 * error message if the file is invalid.
 */
export async function readClusterTls(file: string): Promise<DaemonOptions['peerTls'] | string> {
  const flag = `--cluster.tls-config ${file}`;
  const text = await readConfigText(file, '--cluster.tls-config');
  if (!text.ok) return problemText(text.problem);
  let content: unknown;
  try {
    content = parse(standardYaml(text.value));
  } catch (error) {
    return `${flag} cannot be read: ${(error as Error).message}`;
  }
  const parsed = clusterTls.safeParse(content);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return `${flag}: ${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'is not readable'}`;
  }
  const { tls_server_config: server, tls_client_config: client } = parsed.data;
  const ca = server.client_ca_file ?? client?.ca_file;
  if (ca === undefined) {
    return `${flag}: tls_server_config has no client_ca_file: members authenticate with certificates from one CA`;
  }
  const besides = (name: string): string => path.resolve(path.dirname(file), name);
  return {
    certificate: besides(server.cert_file),
    key: besides(server.key_file),
    ca: besides(ca),
    client: {
      certificate: client?.cert_file && besides(client.cert_file),
      key: client?.key_file && besides(client.key_file),
      ca: client?.ca_file && besides(client.ca_file),
      serverName: client?.server_name,
      skipsNames: client?.insecure_skip_verify === true,
    },
  };
}
