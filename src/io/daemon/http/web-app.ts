/**
 * Serves the web interface at `/` and `/ui/`, from files that the build has generated and compressed.
 *
 * The content security policy allows only this build's scripts, and requests only to this server, so a hostile label
 * cannot run code.
 */

import { createHash } from 'node:crypto';
import { Hono, type Context } from 'hono';
import type { WebFile } from '#base/ports/ui.ts';
import { problem } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import { pageHeaders } from './page.ts';

const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** Assets can be cached for ever, because the name of a file changes with its content. */
const FOREVER = 'public, max-age=31536000, immutable';

export function webAppRoutes({ webApp }: Pick<HttpModules, 'webApp'>): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  if (webApp === null) {
    app.get('/', (c) => c.redirect('status'));
    return app;
  }
  for (const path of ['/', '/ui/', '/ui/assets/*', '/ui/manual/*'])
    app.use(path, pageHeaders(POLICY));
  app.get('/', documentOf(webApp.root));
  app.get('/ui', (c) => c.redirect('ui/'));
  app.get('/ui/', documentOf(webApp.index));
  app.get('/ui/assets/:name', (c) => {
    const file = webApp.assets.get(c.req.param('name'));
    if (file === undefined) return problem(c, 404, 'file not found: reload the page');
    c.header('Cache-Control', FOREVER);
    return sent(c, file);
  });
  app.get('/ui/manual/:name', async (c) => {
    const file = await webApp.readManual(c.req.param('name'));
    return file === null ? problem(c, 404, 'the manual has no such file') : documentOf(file)(c);
  });
  return app;
}

/**
 * Returns the handler for an HTML document or a file of the manual. The browser must revalidate it each time, because
 * its content changes with the build, but its name does not.
 */
function documentOf(file: WebFile): (c: Context<HttpEnv>) => Response {
  const tag = `"${createHash('sha256').update(file.body).digest('hex').slice(0, 16)}"`;
  return (c) => {
    const refusedWith = c.get('refusedWith');
    if (refusedWith !== undefined) {
      c.header('Cache-Control', 'no-store');
      c.status(refusedWith);
      return sent(c, file);
    }
    c.header('Cache-Control', 'no-cache');
    c.header('ETag', tag);
    if (c.req.header('if-none-match') === tag) return c.body(null, 304);
    return sent(c, file);
  };
}

/** Responds with a file in the smallest encoding that the client accepts. */
function sent(c: Context<HttpEnv>, file: WebFile): Response {
  const { brotli, gzip, type } = file;
  const accepted = c.req.header('accept-encoding') ?? '';
  c.header('Content-Type', type);
  c.header('Vary', 'Accept-Encoding');
  for (const [name, bytes] of [
    ['br', brotli],
    ['gzip', gzip],
  ] as const) {
    if (bytes === null || !accepts(accepted, name)) continue;
    c.header('Content-Encoding', name);
    return c.body(bytes);
  }
  return c.body(file.body);
}

/** Whether an `Accept-Encoding` header allows `encoding`. A weight of 0, as in `br;q=0`, forbids it. */
function accepts(header: string, encoding: string): boolean {
  return header.split(',').some((item) => {
    const [name = '', ...parameters] = item.split(';').map((part) => part.trim().toLowerCase());
    return name === encoding && !parameters.some((each) => /^q=0(\.0*)?$/.test(each));
  });
}
