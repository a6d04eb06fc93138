/** Prepares the shadow cluster of `tocsin chaos --config`: checks the file and the ports, and gives the members' flags. */

import { addressText } from '#base/lib/net/addresses.ts';
import { readConfiguration } from '#daemon/app/config/configuration.ts';
import { fixedAddresses, type FixedAddresses } from './cluster.ts';
import { ownEnvironment } from './member.ts';
import { canListen } from './ports.ts';

export interface ShadowOptions {
  /** The path of the user's file, as given. The members read that file itself, so that its relative paths work. */
  readonly file: string;
  readonly expandsEnv: boolean;
  readonly addresses: FixedAddresses;
}

/** The verdict looks for every probe in the log, so the members must not remove any part of the log. */
const KEEP_WHOLE_LOG = ['--retention', '3650d,1000TB'];

export function shadowFlags({ expandsEnv, file }: ShadowOptions): readonly string[] {
  const expansion = expandsEnv ? ['--config-expand-env'] : [];
  return ['--shadow', '--config', file, ...expansion, ...KEEP_WHOLE_LOG];
}

/** Returns why the members could not start, because of a mistake in the file or a port in use. Null if they can. */
export async function problemOfShadow(
  { addresses, expandsEnv, file }: ShadowOptions,
  nodes: number,
): Promise<string | null> {
  const environment = expandsEnv ? ownEnvironment() : null;
  const read = await readConfiguration({
    file,
    environment,
    externalUrl: null,
    classicNames: false,
  });
  if (!read.ok) return read.message;
  const all = fixedAddresses(addresses, nodes);
  for (const [i, address] of all.entries()) {
    const isShared = all.slice(0, i).some(({ port }) => port === address.port);
    if (!isShared && (await canListen(address.host, address.port))) continue;
    return (
      `node${address.position + 1} cannot listen on ${addressText(address)}. Each member needs a port of its own: ` +
      `give ${address.flag} the first of ${nodes} free ports in a row, on an address of this machine`
    );
  }
  return null;
}

/** Returns a line for each protocol, with the addresses at which the members take it. */
export function addressLines({ addresses }: ShadowOptions, nodes: number): readonly string[] {
  const all = fixedAddresses(addresses, nodes);
  return Object.keys(addresses).map((protocol) => {
    const own = all.filter(({ flag }) => flag === `--${protocol}`);
    return `send ${protocol} to ${own.map(addressText).join(' ')}`;
  });
}
