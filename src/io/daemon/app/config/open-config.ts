/** Reads the configuration that the daemon's options name, and guides the user of a node without a file. */

import type { Logger } from '#base/ports/system.ts';
import { hasNodeData } from '../data/node-file.ts';
import type { DaemonOptions } from '../options.ts';
import { BUILT_IN } from './built-in.ts';
import { ConfigFile, type ConfigFileModules } from './config-file.ts';
import type { ConfigThread } from './config-thread.ts';

/**
 * Reads the configuration at startup. A first start has no stored configuration to keep, so there an invalid file causes
 * a StartupError, before any data is written.
 */
export async function openConfigFile(
  options: DaemonOptions,
  modules: ConfigFileModules & { readonly thread: Pick<ConfigThread, 'redactAhead'> },
): Promise<ConfigFile> {
  const { classicNames, configFile, dataDirectory, externalUrl, shardingFile } = options;
  // Copy the environment, because it is sent to another thread.
  const environment = options.expandsEnv ? { ...process.env } : null;
  const isImplied = configFile === null || options.isConfigImplied === true;
  const isFirstStart = !hasNodeData(dataDirectory);
  const file = await ConfigFile.open(
    {
      file: configFile ?? BUILT_IN,
      isImplied,
      shardingFile,
      externalUrl,
      classicNames,
      environment,
    },
    modules,
    { isFirstStart },
  );
  if (file.source !== undefined) await modules.thread.redactAhead(file.source);
  return file;
}

export function logSetupAddress(externalUrl: string, logger: Logger): void {
  const url = `${externalUrl.replace(/\/$/, '')}/#/setup`;
  logger.info('to get paged, open the guided setup', { url });
}
