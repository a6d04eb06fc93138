/**
 * Sets up mutual TLS between members: TLS 1.3, with certificates from one CA on both sides.
 *
 * A certificate must name its member, as `DNS:<name>` or `URI:tocsin:<node id>`, and is compared with the name and id
 * in the member's hello. The exception is a shared certificate, which several members use and which names none of them
 * in this way. A node accepts shared certificates only if its own certificate is shared.
 *
 * Every holder of a certificate from the CA counts as part of the cluster. Raft does not protect against malicious
 * members.
 */

import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { connect, createSecureContext, createServer, TLSSocket, type Server } from 'node:tls';
import type { HostPort } from '#base/lib/net/addresses.ts';

/** The contents of the PEM files. */
export interface TlsOptions {
  readonly certificate: string | Uint8Array;
  readonly key: string | Uint8Array;
  readonly ca: string | Uint8Array;
  /** Alertmanager's `tls_client_config`. Missing fields default to the server's files above. */
  readonly client?: ClientTls<string | Uint8Array>;
}

export interface ClientTls<Pem> {
  readonly certificate?: Pem | undefined;
  readonly key?: Pem | undefined;
  readonly ca?: Pem | undefined;
  /** A host name that appears in the certificates of all members. */
  readonly serverName?: string | undefined;
  /** Whether the names in this node's own certificate are left unchecked. */
  readonly skipsNames?: boolean | undefined;
}

/** The identity that the other side claims. */
export interface Named {
  readonly nodeId: string;
  readonly name: string;
}

export interface TlsSide {
  /** Connects to a peer. The socket emits `secureConnect` only if the server's certificate is from our CA. */
  dial(to: HostPort): Socket;
  /** Creates a TLS server that does not listen. The caller passes it sockets by emitting `connection`. */
  createServer(): Server;
  /** Returns why the other side's certificate does not match its claimed identity, or null if it does. */
  problemOf(socket: Socket, named: Named): string | null;
}

type Files = Readonly<Record<'cert' | 'key' | 'ca', Buffer>> & { readonly minVersion: 'TLSv1.3' };

/** Whether a member may use a certificate that does not name it. */
type IsShared = (certificate: X509Certificate, named: Named) => boolean;

const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** Throws an error for the operator if the files do not match each other or are not for this node. */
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
    // Do not check the host name. Members can move, and their certificates name the member instead.
    dial: (to) => connect({ ...to, secureContext, checkServerIdentity: () => undefined }),
    createServer: () =>
      createServer({
        ...server,
        requestCert: true,
        // Do not reject during the handshake, so that the other side can be sent the reason. `problemOf` checks every
        // connection before its hello is acted on.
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

/**
 * Chooses the files for outgoing connections. If the server certificate names this member and is valid for clients too,
 * it is used in both directions, because peers then require that name.
 */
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

/**
 * Whether a node may start with a certificate that does not name it. With `client` settings, that is allowed wherever
 * Alertmanager would connect.
 */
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

/**
 * Returns the test for a peer's shared certificate. It compares names instead of keys, so that members with a renewed
 * certificate can connect to members with the old certificate.
 */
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

/**
 * Returns the DOMAIN of each name `DNS:HOST.DOMAIN`. If `named` is given, HOST must be that member's name or a
 * wildcard.
 */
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
  // Check for a certificate as well as `authorized`, because a resumed session without a certificate counts as
  // authorized.
  const raw =
    socket instanceof TLSSocket
      ? (socket.getPeerCertificate().raw as Buffer | undefined)
      : undefined;
  if (raw === undefined) return `${nodeText(named)} presented no certificate`;
  const { authorizationError, authorized } = socket as TLSSocket;
  if (!authorized) {
    return `the certificate of ${nodeText(named)} is not trusted (${String(authorizationError)}): the CA file of both members must contain the CA that signed it`;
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
  return `the certificate of ${nodeText({ nodeId, name })} names ${held}: its subjectAltName must include ${wanted.join(' or ')}`;
}

/**
 * Splits a subjectAltName, as Node.js prints it, into its entries. An entry that contains a comma or a quote is quoted.
 * Splitting at every comma would let one entry forge several.
 */
export function namesIn(subjectAltName: string): string[] {
  const entries = subjectAltName.match(/(?:[^,"]|"(?:[^"\\]|\\[^]?)*"?)+/g) ?? [];
  return entries.map((entry) => entry.trim());
}

function nodeText({ nodeId, name }: Named): string {
  return `node ${name} (${nodeId})`;
}
