// SPDX-License-Identifier: Apache-2.0
// Uses the server with node-redis. The arguments are the package's directory and the port.
const assert = require('node:assert/strict');
const { createClient, WatchError } = require(process.argv[2]);

async function main() {
  const client = await createClient({ url: `redis://127.0.0.1:${process.argv[3]}` }).connect();
  assert.equal(await client.get('node:a'), null);
  assert.equal(await client.setEx('node:a', 900, '10'), 'OK');
  assert.ok((await client.ttl('node:a')) > 0);
  assert.deepEqual(await client.multi().decrBy('node:a', 3).get('node:b').exec(), [7, null]);
  await client.watch('node:a');
  await client.mSet({ 'node:a': '1', 'node:b': '2' });
  await assert.rejects(client.multi().del('node:a').exec(), WatchError);
  const keys = [];
  for await (const page of client.scanIterator({ MATCH: 'node:*', COUNT: 1 })) keys.push(...page);
  assert.deepEqual(keys.sort(), ['node:a', 'node:b']);
  await client.close();
}

main();
