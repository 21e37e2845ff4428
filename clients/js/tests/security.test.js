'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { after, before, test } = require('node:test');
const { inspect } = require('node:util');
const { NexusdClient } = require('nexusd-client');
const { Daemon, createCertificates, hashOf, until } = require('./daemon.js');

let daemon;
let file;

function permit(...tokens) {
  fs.writeFileSync(file('tokens.yaml'), `meter: [${tokens.map((token) => `"${hashOf(token)}"`).join(', ')}]\n`);
}

function client(options) {
  const created = new NexusdClient({
    addresses: [daemon.address],
    tls: { caFile: file('ca.crt') },
    maxBackoffMs: 500,
    ...options,
  });
  created.on('disconnect', () => {});
  return created;
}

before(async () => {
  file = createCertificates('secured', 'meter');
  permit('first');
  daemon = await Daemon.start('secured', {
    NEXUSD_TLS_CERT: file('secured.crt'),
    NEXUSD_TLS_KEY: file('secured.key'),
    NEXUSD_APP_TLS_MODE: 'required',
    NEXUSD_APP_TLS_CLIENT_CA: file('ca.crt'),
    NEXUSD_AUTH_REQUIRED: 'true',
    NEXUSD_AUTH_TOKENS: file('tokens.yaml'),
  });
});

after(() => daemon?.kill());

test('should identify itself by a certificate', async () => {
  const certified = client({
    tls: { caFile: file('ca.crt'), certFile: file('meter.crt'), keyFile: file('meter.key') },
  });
  assert.equal((await certified.publish('secured', '')).receivers, 0);
  await certified.close();
});

test('should read files as Windows and editors write them', async () => {
  const text = (name) => fs.readFileSync(file(name), 'utf8');
  const saved = (name, content) => {
    fs.writeFileSync(file(name), `\ufeff${content.replaceAll('\n', '\r\n  ')}`, 'utf16le');
    return file(name);
  };
  const bundle = saved('bundle.pem', text('ca.crt') + text('meter.crt') + text('meter.key'));
  const certified = client({
    tls: { caFile: saved('ca.pem', text('ca.crt')), certFile: bundle, keyFile: bundle },
    tokenFile: saved('token.txt', 'first\n'),
  });
  assert.equal((await certified.publish('secured', '')).receivers, 0);
  await certified.close();
});

test('should not repeat a secret in an error', async () => {
  for (const options of [{ token: 's3cret\u0001' }, { tokenFile: 's3cret' }, { tls: { keyFile: 's3cret' } }]) {
    const mistaken = client(options);
    const reason = await new Promise((resolve) => {
      mistaken.on('disconnect', (event) => resolve(event.reason));
      mistaken.publish('secured', '').catch(resolve);
    });
    await mistaken.close({ timeoutMs: 0 });
    assert.match(reason.message, /position 7|not its content/);
    assert.doesNotMatch(inspect(reason), /s3cret/);
  }
});

test('should fail without a valid token', async () => {
  const unknown = client({ token: 'unknown' });
  await assert.rejects(unknown.publish('secured', ''), { code: 'UNAUTHENTICATED' });
  await assert.rejects(unknown.subscribe('secured'), { code: 'UNAUTHENTICATED' });
  await unknown.close();
});

test('should report a daemon whose certificate is not trusted, and try again', async () => {
  const trusting = client({ tls: {}, token: 'first' });
  const reasons = [];
  trusting.on('disconnect', ({ reason }) => reasons.push(reason.message));
  const publish = trusting.publish('secured', '');
  await until('two attempts', () => reasons.length >= 2);
  assert.match(reasons[0], /certificate/);
  await Promise.all([assert.rejects(publish, { code: 'CLOSED' }), trusting.close({ timeoutMs: 0 })]);
});

test('should check the certificate against an IP address, or the name that is set', async () => {
  const addresses = [`127.0.0.1:${daemon.address.split(':').at(-1)}`];
  for (const serverName of [undefined, '127.0.0.1', 'localhost']) {
    const accepted = client({ addresses, tls: { caFile: file('ca.crt'), serverName }, token: 'first' });
    await accepted.publish('secured', '');
    await accepted.close();
  }
  for (const serverName of ['192.0.2.1', 'other.invalid']) {
    const refused = client({ addresses, tls: { caFile: file('ca.crt'), serverName }, token: 'first' });
    const reasons = [];
    refused.on('disconnect', ({ reason }) => reasons.push(reason.message));
    const publish = refused.publish('secured', '');
    await until('an attempt', () => reasons.length > 0);
    assert.match(reasons[0], /altnames|ALTNAME/);
    await Promise.all([assert.rejects(publish, { code: 'CLOSED' }), refused.close({ timeoutMs: 0 })]);
  }
});

test('should continue with another token when its file changes', async () => {
  fs.writeFileSync(file('token'), 'first\n');
  const rotating = client({ tokenFile: file('token') });
  const subscription = await rotating.subscribe('secured');
  const received = [];
  const reading = subscription.forEach((message) => received.push(message.text()));
  await rotating.publish('secured', '1');
  const resumed = new Promise((resolve) => subscription.once('resume', resolve));
  permit('second');
  fs.writeFileSync(file('token'), 'second\n');
  await resumed;
  await until('a publish with the new token', () => rotating.publish('secured', '2').then(() => true, () => false));
  await until('both messages', () => received.length === 2);
  assert.deepEqual(received, ['1', '2']);
  await rotating.close();
  await reading;
});
