/** Further checks of a server's certificate, which run after OpenSSL has verified its chain. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import tls from 'node:tls';
import { linkedCertificates, trustedUntil, type Authorities } from './certificate-chains.ts';

/**
 * Returns an error unless the certificate is valid for `host`. Like Go, and unlike Node.js, it accepts a wildcard
 * directly below a top-level domain, such as `*.internal`.
 */
export function nameError(host: string, certificate: tls.PeerCertificate): Error | undefined {
  const error = tls.checkServerIdentity(host, certificate);
  if (error === undefined) return undefined;
  // Some releases of Node.js do not recognize an IPv6 address as an address.
  if (isIP(host) !== 0) {
    const address = host.replace(/%.*/, '');
    return new X509Certificate(certificate.raw).checkIP(address) === undefined ? error : undefined;
  }
  const [, domain] = /^[^.]+\.([^.]+)$/.exec(host.toLowerCase()) ?? [];
  // Splitting is safe, because Node.js escapes any comma within a name.
  const names = certificate.subjectaltname?.toLowerCase().split(', ') ?? [];
  return domain !== undefined && names.includes(`dns:*.${domain}`) ? undefined : error;
}

/**
 * Returns an error if the chain relies on MD5, SHA-1 or a short key. This is needed at a security level at which
 * OpenSSL allows them.
 */
export function weakChainError(
  certificate: tls.PeerCertificate,
  authorities: Authorities,
): Error | undefined {
  const linked = linkedCertificates(certificate as tls.DetailedPeerCertificate);
  try {
    const sent = linked.map(({ raw }) => new X509Certificate(raw));
    if (trustedUntil(sent, authorities) !== null) return undefined;
  } catch {
    // A certificate that cannot be read is refused too.
  }
  const message = 'its certificate relies on MD5, SHA-1 or an RSA key below 1,024 bits';
  return Object.assign(new Error(message), { code: 'CERT_TOO_WEAK' });
}
