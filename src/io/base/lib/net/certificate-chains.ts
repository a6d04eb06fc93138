/**
 * Finds the chains from a server's certificate to a trusted authority. Node.js reports which certificates a server
 * sent, but not which of them the verification used.
 *
 * The work is bounded, whatever a server sends. Nothing here accepts a certificate that OpenSSL rejects.
 */

import { X509Certificate } from 'node:crypto';
import type { Interruptible } from '#state/store/interruptible.ts';

/** The trusted certificates by their subject. */
export type Authorities = ReadonlyMap<string, readonly X509Certificate[]>;

/** The maximum number of a server's certificates to examine. Real servers send up to five. */
const SENT_MAX = 16;
/** The maximum number of signatures that one search verifies. */
const SIGNATURES_MAX = 32;
const RSA_BITS_MIN = 1_024;

export function* parseAuthorities(pems: readonly string[]): Interruptible<Authorities> {
  const bySubject = new Map<string, X509Certificate[]>();
  for (const pem of pems) {
    try {
      const certificate = new X509Certificate(pem);
      const subject = comparable(certificate.subject);
      bySubject.set(subject, [...(bySubject.get(subject) ?? []), certificate]);
    } catch {
      // The handshake ignores a damaged certificate too.
    }
    yield;
  }
  return bySubject;
}

/**
 * Normalizes a name as OpenSSL does, which ignores case and whitespace. Node.js gives undefined for an empty name,
 * despite the declared type.
 */
function comparable(name: string | undefined): string {
  return (name ?? '').toLowerCase().replace(/\s+/g, '');
}

/** Follows `issuerCertificate` from the server's own certificate, and returns the certificates in that order. */
export function linkedCertificates<Link extends { readonly issuerCertificate?: Link | undefined }>(
  leaf: Link | undefined,
): readonly Link[] {
  const all = new Set<Link>();
  for (let link = leaf; link !== undefined && !all.has(link); link = link.issuerCertificate) {
    if (all.add(link).size === SENT_MAX) break;
  }
  return [...all];
}

/**
 * Returns when the longest-lasting chain to a trusted authority expires, in epoch milliseconds, or null if there is no
 * such chain. A chain expires as soon as any of its certificates does. Chains with a weak key or signature are ignored.
 */
export function trustedUntil(
  sent: readonly X509Certificate[],
  authorities: Authorities,
): number | null {
  const trustedNamed = (name: string): readonly X509Certificate[] =>
    authorities.get(comparable(name)) ?? [];
  const chains = sent.slice(0, 1).map((top) => ({ top, endsAt: expiryOf(top) }));
  const visited = new Set<X509Certificate>();
  let signaturesLeft = SIGNATURES_MAX;
  // The chain that lasts longest is extended first, so the first chain that reaches an authority is the best.
  for (let chain = chains.pop(); chain !== undefined; chain = chains.pop()) {
    const { endsAt, top } = chain;
    if (visited.has(top) || hasWeakKey(top)) continue;
    visited.add(top);
    if (trustedNamed(top.subject).some(({ raw }) => raw.equals(top.raw))) return endsAt;
    if (hasWeakSignature(top)) continue;
    for (const issuer of [...trustedNamed(top.issuer), ...sent.filter(({ ca }) => ca)]) {
      if (visited.has(issuer) || !top.checkIssued(issuer)) continue;
      if (signaturesLeft-- <= 0 || !top.verify(issuer.publicKey)) continue;
      chains.push({ top: issuer, endsAt: Math.min(endsAt, expiryOf(issuer)) });
    }
    chains.sort((a, b) => a.endsAt - b.endsAt);
  }
  return null;
}

/**
 * Returns the earliest expiry among a server's certificate and the issuers that the server sent, whether trusted or
 * not.
 */
export function sentChainExpiry(sent: readonly X509Certificate[]): number {
  const longestFirst = sent.toSorted((a, b) => expiryOf(b) - expiryOf(a));
  const chain = new Set(sent.slice(0, 1));
  for (const certificate of chain) {
    const issuer = longestFirst.find((each) => certificate.checkIssued(each));
    if (issuer !== undefined) chain.add(issuer);
  }
  return Math.min(...[...chain].map(expiryOf));
}

function expiryOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

function hasWeakKey({ publicKey }: X509Certificate): boolean {
  return (publicKey.asymmetricKeyDetails?.modulusLength ?? Infinity) < RSA_BITS_MIN;
}

/**
 * Object identifiers in hexadecimal: RSA with MD2, MD4, MD5 or SHA-1 (two forms), ECDSA with SHA-1, and DSA with SHA-1.
 */
const WEAK_ALGORITHM = /^(?:2a864886f70d01010[2-5]|2b0e03021d|2a8648ce3d0401|2a8648ce380403)$/;

/**
 * In DER, a certificate is a sequence of the signed part, the signature algorithm and the signature (RFC 5280, 4.1).
 */
function hasWeakSignature({ raw }: X509Certificate): boolean {
  const signedPart = contentAt(raw, contentAt(raw, 0).start);
  const identifier = contentAt(raw, contentAt(raw, signedPart.end).start);
  return WEAK_ALGORITHM.test(raw.toString('hex', identifier.start, identifier.end));
}

/** Returns the byte range of the content of the DER element that starts at `offset`. */
function contentAt(der: Buffer, offset: number): { readonly start: number; readonly end: number } {
  const first = der.readUInt8(offset + 1);
  const lengthBytes = first > 0x80 ? first - 0x80 : 0;
  const start = offset + 2 + lengthBytes;
  return {
    start,
    end: start + (lengthBytes === 0 ? first : der.readUIntBE(offset + 2, lengthBytes)),
  };
}
