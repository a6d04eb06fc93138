/** Checks of a server's certificate that follow OpenSSL's verification of its chain. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import tls from 'node:tls';
import { linkedCertificates, trustedUntil, type Authorities } from './certificate-chains.ts';

/** Whether the certificate is for `host`. Unlike Node.js, Go also accepts a wildcard such as `*.internal`. */
export function nameError(host: string, certificate: tls.PeerCertificate): Error | undefined {
  const error = tls.checkServerIdentity(host, certificate);
  if (error === undefined) return undefined;
  // Some releases of Node.js do not recognize an IPv6 address as an address.
  if (isIP(host) !== 0) {
    const address = host.replace(/%.*/, '');
    return new X509Certificate(certificate.raw).checkIP(address) === undefined ? error : undefined;
  }
  const [, domain] = /^[^.]+\.([^.]+)$/.exec(host.toLowerCase()) ?? [];
  // Node.js escapes the commas within a name.
  const names = certificate.subjectaltname?.toLowerCase().split(', ') ?? [];
  return domain !== undefined && names.includes(`dns:*.${domain}`) ? undefined : error;
}

/** Refuses a chain that relies on MD5, SHA-1 or a short key, where OpenSSL's security level allows them. */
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
