/**
 * The program of the thread in which a node reads configurations: src/io/daemon/config/config-thread.ts.
 */

import { parentPort } from 'node:worker_threads';
import { alertmanagerConfig } from '../config/alertmanager-text.ts';
import { redactSecrets } from '../config/redact.ts';
import { inParts } from '../daemon/config/config-parts.ts';
import type { ConfigAnswer, ConfigRequest } from '../daemon/config/config-thread.ts';
import { readConfiguration } from '../daemon/config/configuration.ts';

async function answerTo({ about, kind }: ConfigRequest): Promise<ConfigAnswer> {
  try {
    switch (kind) {
      case 'read': {
        const read = await readConfiguration(about);
        return { value: read.ok ? { ...read, command: inParts(read.command) } : read };
      }
      case 'redact':
        return { value: redactSecrets(about) };
      case 'alertmanager':
        return { value: alertmanagerConfig(about) };
    }
  } catch (error) {
    return { error: (error as Error).message };
  }
}

parentPort?.on('message', (request: ConfigRequest) => {
  void answerTo(request).then((answer) => parentPort?.postMessage(answer));
});
