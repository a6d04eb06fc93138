/**
 * Mutual TLS between members: TLS 1.3, a certificate on both sides, both from one CA.
 *
 * Promise: a certificate must name its member, as `DNS:<name>` or `URI:tocsin:<node id>`, and is
 * compared with the name and id in the member's hello. Only a node whose own certificate is shared, and
 * does not name it so, also accepts shared ones. Every holder of a certificate of that CA
 * belongs to the cluster: Raft does not protect against malicious members.
 */

import { X509Certificate } from 'node:crypto';
import { connect, createSecureContext, createServer, TLSSocket, type Server } from 'node:tls';
import type { Socket } from 'node:net';
import type { HostPort } from './addresses.ts';

/** Contents of PEM files. */
export interface TlsOptions {
  readonly certificate: string | Uint8Array;
  readonly key: string | Uint8Array;
  readonly ca: string | Uint8Array;
  /** Alertmanager's `tls_client_config`; what it leaves out is taken from above. */
  readonly client?: ClientTls<string | Uint8Array>;
}

export interface ClientTls<Pem> {
  readonly certificate?: Pem | undefined;
  readonly key?: Pem | undefined;
  readonly ca?: Pem | undefined;
  /** A host name that the certificates of all members have. */
  readonly serverName?: string | undefined;
  /** Whether the node's own certificate may have any names. */
  readonly skipsNames?: boolean | undefined;
}

/** The identity that the other side claims. */
export interface Named {
  readonly nodeId: string;
  readonly name: string;
}

export interface TlsSide {
  /**
   * Connects; `secureConnect` is emitted only when the certificate of the server is from our CA.
   */
  dial(to: HostPort): Socket;
  /** A server that does not listen: it gets sockets by its event `connection`. */
  createServer(): Server;
  /** Why the certificate of the other side does not match its claimed identity; null if it does. */
  problemOf(socket: Socket, named: Named): string | null;
}

type Files = Readonly<Record<'cert' | 'key' | 'ca', Buffer>> & { readonly minVersion: 'TLSv1.3' };

/** Whether a certificate that does not name a member may be used by it. */
type IsShared = (certificate: X509Certificate, named: Named) => boolean;

const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** Throws with a sentence when the files do not fit together, or are not for this node. */
export function createTlsSide(options: TlsOptions, self: Named): TlsSide {
  try {
    return sideOf(options, self);
  } catch (error) {
    throw new Error(`invalid TLS files for the peer port: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

function sideOf(options: TlsOptions, self: Named): TlsSide {
  const server = filesOf(options);
  createSecureContext(server);
  const client = clientFilesOf(server, options.client ?? {}, self);
  const secureContext = createSecureContext(client);
  const own = [new X509Certificate(server.cert), new X509Certificate(client.cert)] as const;
  const problem = namesProblem(own[0].subjectAltName, self);
  if (problem !== null && !mayShare(own[0], self, options.client)) {
    throw new Error(`${problem}; in a shared certificate, DNS:${self.name}.DOMAIN or DNS:*.DOMAIN`);
  }
  const isOwn = problem === null && namesProblem(own[1].subjectAltName, self) === null;
  const isShared = isOwn ? () => false : sharedWith(own, options.client?.serverName);
  return {
    // The host is not checked: members can move, and their certificates name the member.
    dial: (to) => connect({ ...to, secureContext, checkServerIdentity: () => undefined }),
    createServer: () =>
      createServer({
        ...server,
        requestCert: true,
        // This way the other side can get the reason: `problemOf` checks every connection
        // before anything else is read from it.
        rejectUnauthorized: false,
      }),
    problemOf: (socket, named) => certificateProblem(socket, named, isShared),
  };
}

function filesOf({ ca, certificate, key }: TlsOptions): Files {
  return {
    cert: Buffer.from(certificate),
    key: Buffer.from(key),
    ca: Buffer.from(ca),
    minVersion: 'TLSv1.3',
  };
}

/** A certificate that names its member serves both directions where it can: peers then insist on that name. */
function clientFilesOf(
  server: Files,
  client: NonNullable<TlsOptions['client']>,
  self: Named,
): Files {
  const { ca = server.ca, certificate = server.cert, key = server.key } = client;
  const files = filesOf({ ca, certificate, key });
  const served = new X509Certificate(server.cert);
  const usages = served.keyUsage as readonly string[] | undefined;
  const servesBoth = (usages?.includes(CLIENT_AUTH) ?? true) && files.ca.equals(server.ca);
  return servesBoth && namesProblem(served.subjectAltName, self) === null ? server : files;
}

/** Whether a node starts with a certificate that does not name it: with `client`, wherever Alertmanager would connect. */
function mayShare(
  certificate: X509Certificate,
  self: Named,
  client: TlsOptions['client'],
): boolean {
  if (domainsOf(certificate, self).length > 0) return true;
  if (client === undefined) return false;
  const hasAddress = namesIn(certificate.subjectAltName ?? '').some((name) =>
    name.startsWith('IP Address:'),
  );
  return client.skipsNames === true || hasAddress || hasHost(certificate, client.serverName);
}

/** Names are compared, not keys, so that members with a renewed certificate can meet those with the old one. */
function sharedWith(own: readonly X509Certificate[], serverName: string | undefined): IsShared {
  const domains = new Set(own.flatMap((each) => domainsOf(each)));
  return (certificate, named) =>
    own.some(
      ({ subject, subjectAltName }) =>
        subject === certificate.subject && subjectAltName === certificate.subjectAltName,
    ) ||
    domainsOf(certificate, named).some((domain) => domains.has(domain)) ||
    hasHost(certificate, serverName);
}

/** Each DOMAIN of the names `DNS:HOST.DOMAIN`; with `named`, of those whose HOST is its name or a wildcard. */
function domainsOf({ subjectAltName = '' }: X509Certificate, named?: Named): readonly string[] {
  return namesIn(subjectAltName.toLowerCase()).flatMap((entry) => {
    const [, host, domain] = /^dns:([^."]+)\.(.+?)\.?$/.exec(entry) ?? [];
    const isWanted = named === undefined || host === '*' || host === named.name.toLowerCase();
    return domain !== undefined && isWanted ? [domain] : [];
  });
}

function hasHost(certificate: X509Certificate, host = ''): boolean {
  return (
    host !== '' &&
    certificate.checkHost(host.replace(/\.$/, ''), { subject: 'never' }) !== undefined
  );
}

function certificateProblem(socket: Socket, named: Named, isShared: IsShared): string | null {
  // A resumed session without a certificate counts as authorized, so both are checked.
  const raw =
    socket instanceof TLSSocket
      ? (socket.getPeerCertificate().raw as Buffer | undefined)
      : undefined;
  if (raw === undefined) return `${personOf(named)} presented no certificate`;
  const { authorizationError, authorized } = socket as TLSSocket;
  if (!authorized) {
    return `the certificate of ${personOf(named)} is not trusted (${String(authorizationError)}): the CA file of both members must contain the CA that signed it`;
  }
  const certificate = new X509Certificate(raw);
  return isShared(certificate, named) ? null : namesProblem(certificate.subjectAltName, named);
}

function namesProblem(subjectAltName: string | undefined, { nodeId, name }: Named): string | null {
  const wanted = [`DNS:${name.toLowerCase()}`, `URI:tocsin:${nodeId}`];
  const names = namesIn(subjectAltName ?? '').map((each) =>
    each.startsWith('DNS:') ? `DNS:${each.slice(4).toLowerCase()}` : each,
  );
  if (wanted.some((each) => names.includes(each))) return null;
  const held = names.join(', ') || 'nobody';
  return `the certificate of ${personOf({ nodeId, name })} names ${held}: its subjectAltName must include ${wanted.join(' or ')}`;
}

/**
 * The entries of a subjectAltName as Node prints it. An entry with a comma or a quote in it is
 * quoted; if it were split at every comma, one entry could forge several.
 */
export function namesIn(subjectAltName: string): string[] {
  const entries = subjectAltName.match(/(?:[^,"]|"(?:[^"\\]|\\[^]?)*"?)+/g) ?? [];
  return entries.map((entry) => entry.trim());
}

function personOf({ nodeId, name }: Named): string {
  return `node ${name} (${nodeId})`;
}
