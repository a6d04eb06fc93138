/** Fetching over HTTPS, as from every real vendor. The mock of OnCall has a certificate that it has signed itself. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ONCALL } from '../../../../../src/io/tools/importer/oncall/oncall.ts';
import { hasOpenssl, webCertificate } from '../../../../support/web-certificates.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import { EXAMPLE, NOW } from '../oncall/example.ts';
import { onCallMock } from '../oncall/mock.ts';
import { readFrom } from '../support/read-from.ts';
import { serveVendor } from '../support/vendor-server.ts';

async function serveHttps() {
  const certificate = await webCertificate(await scratch(), 'vendor');
  const { token, users } = EXAMPLE;
  const mock = onCallMock({ token, users, schedules: [], chains: [], integrations: [] });
  const server = await serveVendor(mock, certificate);
  onTestFinished(() => server.close());
  return { certificate, server };
}

describe.skipIf(!hasOpenssl)('a fetch over HTTPS', () => {
  it("reads the account if the vendor's certificate is trusted", async () => {
    const { certificate, server } = await serveHttps();
    vi.stubEnv('NODE_EXTRA_CA_CERTS', certificate.certFile);
    onTestFinished(() => void vi.unstubAllEnvs());

    const { people } = await readFrom(ONCALL, server.url, EXAMPLE.token, NOW);

    expect(people.map(({ id }) => id)).toEqual(EXAMPLE.users.map(({ id }) => id));
  });

  it('does not send the token if the certificate is not trusted, and names the cause', async () => {
    const { server } = await serveHttps();

    const fetching = readFrom(ONCALL, server.url, EXAMPLE.token, NOW);

    await expect(fetching).rejects.toThrow(/GET https:.* could not connect: .*certificate/);
    expect(server.requests).toEqual([]);
  });
});
