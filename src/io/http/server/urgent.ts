/**
 * Identifies urgent requests: health probes, the leader lookup, pushes, pings and acknowledgement links. Only these are
 * served on the reserved connections beyond the connection limits.
 */

const READS: ReadonlySet<string> = new Set([
  '/-/healthy',
  '/-/ready',
  '/-/leader',
  '/tocsin/v1/members',
  '/tocsin/v1/status',
]);
const PUSHES: ReadonlySet<string> = new Set(['/api/v2/alerts', '/tocsin/v1/observations']);

export type IsUrgent = (method: string, url: string) => boolean;

/** Returns the test for a server with this path prefix. Its `url` is the path with the query. */
export function urgentUnder(prefix: string): IsUrgent {
  return (method, url) => {
    const [path = ''] = url.split('?', 1);
    if (!path.startsWith(`${prefix}/`)) return false;
    const below = path.slice(prefix.length);
    if (below.startsWith('/ping/') || below.startsWith('/ack/')) return true;
    if (method === 'POST') return PUSHES.has(below);
    return (method === 'GET' || method === 'HEAD') && READS.has(below);
  };
}
