/**
 * Mutual TLS between members: TLS 1.3, a certificate on both sides, both from one CA.
 *
 * Promise: a certificate must name its member, as `DNS:<name>` or `URI:tocsin:<node id>`, and is
 * compared with the name and id in the member's hello. Every holder of a certificate of that CA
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
  createServer(handshakeMs: number): Server;
}

/** Throws with a sentence when the files do not fit together, or do not name this node. */
export function createTlsSide(options: TlsOptions, self: Named): TlsSide {
  const files = {
    cert: Buffer.from(options.certificate),
    key: Buffer.from(options.key),
    ca: Buffer.from(options.ca),
    minVersion: 'TLSv1.3',
  } as const;
  const secureContext = checkedContext(files, self);
  return {
    // The host is not checked: members can move, and their certificates name the member.
    dial: (to) => connect({ ...to, secureContext, checkServerIdentity: () => undefined }),
    createServer: (handshakeTimeout) =>
      createServer({
        ...files,
        handshakeTimeout,
        requestCert: true,
        // This way the other side can get the reason: `certificateProblem` checks every connection
        // before anything else is read from it.
        rejectUnauthorized: false,
      }),
  };
}

function checkedContext(
  files: Readonly<Record<'cert' | 'key' | 'ca', Buffer>> & { readonly minVersion: 'TLSv1.3' },
  self: Named,
) {
  try {
    const secureContext = createSecureContext(files);
    const { subjectAltName = '' } = new X509Certificate(files.cert);
    const problem = namesProblem(subjectAltName, self);
    if (problem !== null) throw new Error(problem);
    return secureContext;
  } catch (error) {
    throw new Error(`invalid TLS files for the peer port: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

/**
 * Why the certificate of the other side does not match its claimed identity; null if it does, and
 * without TLS.
 */
export function certificateProblem(socket: Socket, named: Named): string | null {
  if (!(socket instanceof TLSSocket)) return null;
  // A resumed session without a certificate counts as authorized, so both are checked.
  const { subjectaltname } = socket.getPeerCertificate();
  if (subjectaltname === undefined)
    return `${personOf(named)} presented no certificate with a name`;
  if (!socket.authorized) {
    const reason = String(socket.authorizationError);
    return `the certificate of ${personOf(named)} is not trusted (${reason}): the CA file of both members must contain the CA that signed it`;
  }
  return namesProblem(subjectaltname, named);
}

function namesProblem(subjectAltName: string, { nodeId, name }: Named): string | null {
  const wanted = [`DNS:${name.toLowerCase()}`, `URI:tocsin:${nodeId}`];
  const names = namesIn(subjectAltName).map((each) =>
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
