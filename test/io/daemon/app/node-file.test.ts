/** The file `node.json`, on a disk that refuses a write. */

import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { NodeFile } from '../../../../src/io/daemon/app/data/node-file.ts';
import { scratch } from '../../../system/blackbox/program.ts';

test('a failed write does not stop the next one, which stores both changes', async () => {
  const directory = `${await scratch()}/data`;
  const paths = { directory, copies: `${directory}/copies` };
  await mkdir(paths.copies, { recursive: true });
  const file = await NodeFile.open(paths, { nodeId: 'n', starts: 1 });
  await rename(directory, `${directory}.away`);
  await writeFile(directory, '');
  await expect(file.rememberConfig(`${directory}/../tocsin.yml`)).rejects.toThrow('ENOTDIR');

  await rm(directory);
  await rename(`${directory}.away`, directory);
  await file.remember([{ nodeId: 'm', address: 'there' }]);
  expect(JSON.parse(await readFile(`${directory}/node.json`, 'utf8'))).toMatchObject({
    configFile: '../tocsin.yml',
    others: [{ nodeId: 'm' }],
  });
});
