/** Ports for programs that cannot choose their own. A port that the system has chosen may be taken again before they start. */

import { freePorts as portsOn } from '../../src/io/cli/chaos/ports.ts';
import { realRandom } from '../../src/io/daemon/system-ports.ts';

export function freePorts(count: number): Promise<readonly number[]> {
  return portsOn(count, ['127.0.0.1'], realRandom);
}

export async function freePort(): Promise<number> {
  return (await freePorts(1))[0] as number;
}
