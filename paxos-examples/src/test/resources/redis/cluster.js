// SPDX-License-Identifier: Apache-2.0
// Writes and reads keys of all groups with ioredis, once for each input line. Prints "ok" or the error.
// The arguments are the package's directory and the port of one host.
const assert = require('node:assert/strict');
const readline = require('node:readline');
const [directory, port] = process.argv.slice(2);
const cluster = new (require(directory).Cluster)([{ host: '127.0.0.1', port: Number(port) }]).on('error', () => {});
const keys = Array.from({ length: 16 }, (unused, i) => `ioredis:${i}`);

async function main() {
  for await (const value of readline.createInterface({ input: process.stdin })) {
    try {
      await Promise.all(keys.map(key => cluster.set(key, value)));
      assert.deepEqual(await Promise.all(keys.map(key => cluster.get(key))), keys.map(() => value));
      console.log('ok');
    } catch (error) {
      console.log(String(error).replaceAll('\n', ' '));
    }
  }
  process.exit(0);
}

main();
