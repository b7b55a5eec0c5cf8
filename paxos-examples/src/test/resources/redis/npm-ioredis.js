// SPDX-License-Identifier: Apache-2.0
// Uses the server with ioredis. The arguments are the package's directory and the port.
const assert = require('node:assert/strict');
const Redis = require(process.argv[2]);

async function main() {
  const client = new Redis(Number(process.argv[3]), '127.0.0.1');
  assert.equal(await client.get('io:a'), null);
  assert.equal(await client.set('io:a', 10, 'PX', 900000, 'NX'), 'OK');
  assert.ok((await client.pttl('io:a')) > 0);
  assert.deepEqual(await client.multi().decrby('io:a', 3).get('io:b').exec(), [[null, 7], [null, null]]);
  await client.watch('io:a');
  await client.mset({ 'io:a': 1, 'io:b': 2 });
  assert.equal(await client.multi().del('io:a').exec(), null);
  const pages = await client.scanStream({ match: 'io:*', count: 1 }).toArray();
  assert.deepEqual(pages.flat().sort(), ['io:a', 'io:b']);
  await client.quit();
}

main();
