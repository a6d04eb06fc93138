/**
 * Warns if a member of a cluster has no `--external-url`. The links in notifications then lead to the member that sent
 * them, and stop working while that member is down.
 */

import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Config } from '#commands/config/config.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import type { DaemonOptions } from '../options.ts';

const CHECK_EVERY_MS = 1_000;

interface Modules {
  readonly node: Pick<NodeHandle, 'view'>;
  readonly clock: Pick<Clock, 'after'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly signal: AbortSignal;
}

/**
 * Warns at most once. The warning comes at startup if the flags name a cluster and `file` makes notifications carry
 * acknowledgement links. Otherwise it comes when a second member joins, or when a reload adds such links.
 */
export function warnOfMemberLinks(
  options: Pick<
    DaemonOptions,
    'etcd' | 'externalUrl' | 'join' | 'listsOnlySelf' | 'shadow' | 'standalone'
  >,
  file: Config | undefined,
  { clock, logger, node, signal }: Modules,
): void {
  if (options.externalUrl !== null || options.shadow) return;
  const isAlone = options.standalone || options.listsOnlySelf === true;
  const namesCluster = !isAlone && (options.join.length > 0 || options.etcd !== null);
  let cancel = (): void => undefined;
  const check = (): void => {
    const { config, members } = node.view().state;
    const known = config?.command.config ?? file;
    const hasLinks = known !== undefined && directoryOf(known).hasEscalationsOrFallbacks;
    if (hasLinks && (namesCluster || members.size > 1)) {
      logger.warn(
        'links to acknowledge alerts lead to one member, because --external-url is not set',
        {
          hint: 'such a link fails while its member is down; give every member the same --external-url, which reaches any member',
        },
      );
    } else if (!signal.aborted) cancel = clock.after(CHECK_EVERY_MS, check);
  };
  signal.addEventListener('abort', () => cancel(), { once: true });
  check();
}
