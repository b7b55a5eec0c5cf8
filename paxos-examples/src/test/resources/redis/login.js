// SPDX-License-Identifier: Apache-2.0
// Logs in with ioredis or node-redis. The arguments are the package's directory, the port, the file with the password
// of the user "reader", and for TLS the CA file.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const [directory, portText, passwordFile, caFile] = process.argv.slice(2);
const library = require(directory);
const address = { host: '127.0.0.1', port: Number(portText) };
const tls = caFile && { ca: fs.readFileSync(caFile) };

async function connect(password) {
  const login = { username: 'reader', password };
  if (!directory.endsWith('ioredis')) {
    const socket = { ...address, ...tls, tls: Boolean(tls), reconnectStrategy: false };
    return library.createClient({ ...login, socket }).on('error', () => {}).connect();
  }
  const client = new library({ ...address, ...login, tls, retryStrategy: null });
  return new Promise((resolve, reject) => client.on('ready', () => resolve(client)).on('error', reject));
}

async function main() {
  await assert.rejects(connect('wrong'), /WRONGPASS/);
  const client = await connect(fs.readFileSync(passwordFile, 'utf8').trim());
  assert.equal(await client.get('absent'), null);
  await assert.rejects(client.set('k', 'v'), /NOPERM user 'reader'/);
  process.exit(0);
}

main();
