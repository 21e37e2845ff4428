// The ways in which calls end: wrong input, requests, time limits and closing.
'use strict';

const assert = require('node:assert/strict');
const { execFile, execFileSync } = require('node:child_process');
const { getEventListeners, once } = require('node:events');
const http2 = require('node:http2');
const { after, before, test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const { NexusdClient } = require('nexusd-client');
const { Daemon, freePort, until } = require('./daemon.js');

const INVALID = { code: 'INVALID_ARGUMENT' };
const HOUR_MS = 3_600_000;

let daemon;
let client;

before(async () => {
  daemon = await Daemon.start('calls');
  client = new NexusdClient(daemon.address);
});

after(async () => {
  await client?.close();
  await daemon?.kill();
});

/** Runs a program, which has to end by itself, and returns its output. */
async function run(program) {
  const args = ['--input-type=module', '--eval', `import { NexusdClient } from 'nexusd-client'; ${program}`];
  return (await promisify(execFile)(process.execPath, args, { cwd: __dirname, timeout: 120_000 })).stdout.trim();
}

test('should send again what HTTP/2 has refused', async (t) => {
  const closing = http2.createServer().on('stream', (stream) => {
    stream.on('error', () => {}).once('data', () => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM));
  });
  await once(closing.listen(0, '127.0.0.1'), 'listening');
  const moving = new NexusdClient({ addresses: [`127.0.0.1:${closing.address().port}`, daemon.address] });
  t.after(() => Promise.all([moving.close(), closing.close()]));
  const subscription = await client.subscribe('refused');
  await moving.publish('refused', 'once');
  for await (const message of subscription) {
    assert.equal(message.text(), 'once');
    break;
  }
});

test('should refuse a wrong message alone', async () => {
  const cycle = {};
  cycle.self = cycle;
  const first = client.publish('kept', 'value', { retain: true });
  const payloads = [{ a: 1 }, 7, new ArrayBuffer(3), new Float64Array(2), ['a'], null, undefined];
  const headers = [{ n: 1 }, { n: undefined }, { n: '\ud800' }, new Map([['a', 'b']]), 'a'];
  const options = [{ ttlMs: NaN }, { ttlMs: -1 }, { correlationId: 1 }, { retain: 'false' }, () => {}, null];
  const wrong = [
    ...payloads.map((payload) => client.publish('kept', payload, { retain: true })),
    ...headers.map((each) => client.publish('kept', '', { headers: each })),
    ...options.map((each) => client.publish('kept', '', each)),
    ...[undefined, 1n, cycle].map((value) => client.publishJson('kept', value)),
    client.publish(7, ''),
  ];
  await Promise.all([first, client.publish('other', ''), ...wrong.map((each) => assert.rejects(each, INVALID))]);
  const kept = await new Promise((resolve) => client.subscribe('kept', { retained: true }, resolve));
  assert.equal(kept.text(), 'value');
});

test('should refuse wrong options, and warn of unknown ones', async () => {
  assert.throws(() => new NexusdClient({ addresses: daemon.address }), INVALID);
  await assert.rejects(client.subscribe([1]), INVALID);
  await assert.rejects(client.subscribe('a', { whenFull: 'drop' }), /'drop'; it must be one of drop-oldest/);
  await assert.rejects(client.subscribe('a', { acknowledge: { maxInFlight: 1.5 } }), INVALID);
  const warning = once(process, 'warning');
  const subscription = await client.subscribe('a', { queue: 'workers' });
  assert.match((await warning)[0].message, /'queue' in the options of subscribe is unknown.*group/);
  await assert.rejects(subscription.forEach(() => {}, { concurrency: 0 }), INVALID);
});

test('should send a buffer and headers as they were when they were published', async () => {
  const received = [];
  await client.subscribe('reused', (message) => received.push(`${message.payload[0]}${message.headers.n}`));
  const buffer = Buffer.alloc(1);
  const headers = {};
  const publish = (n) => client.publish('reused', buffer.fill(n), { headers: Object.assign(headers, { n: `${n}` }) });
  await Promise.all([0, 1, 2].map(publish));
  await until('the messages', () => received.length === 3);
  assert.deepEqual(received, ['00', '11', '22']);
});

test('should continue after an error of a callback', async () => {
  const received = [];
  const subscription = await client.subscribe('json', (message) => received.push(message.json(), message.contentType));
  const failure = once(subscription, 'failure');
  await client.publish('json', '{');
  await client.publishJson('json', { a: 1 });
  assert.equal((await failure)[0].error.name, 'SyntaxError');
  await until('the value', () => received.length > 0);
  assert.deepEqual(received, [{ a: 1 }, 'application/json']);
});

test('should end each request with its reason', async () => {
  const replies = { text: () => 'yes', large: () => Buffer.alloc(4_500_000), object: () => ({}), fail: assert.fail };
  await client.respond('ask', (request) => replies[request.text()]('out of stock'));
  await client.respondJson('sum', ({ a, b }) => a + b);
  await client.subscribe('silent', () => {});
  const abort = new AbortController();
  assert.equal((await client.request('ask', 'text', { signal: abort.signal })).text(), 'yes');
  assert.deepEqual(getEventListeners(abort.signal, 'abort'), []);
  assert.equal(await client.requestJson('sum', { a: 1, b: 2 }), 3);
  for (const [kind, message] of [['large', /refused.*bytes/], ['object', /type Object/], ['fail', /out of stock/]]) {
    await assert.rejects(client.request('ask', kind), { code: 'RESPONDER_FAILED', message });
  }
  await assert.rejects(client.request('nobody', ''), { code: 'NO_RESPONDERS' });
  await assert.rejects(client.request('silent', '', { timeoutMs: 50 }), { code: 'NO_REPLY' });
  const aborted = client.request('silent', '', { signal: abort.signal, timeoutMs: Infinity });
  abort.abort();
  await assert.rejects(aborted, { code: 'CANCELLED' });
  const other = new NexusdClient(daemon.address);
  await Promise.all([assert.rejects(other.request('silent', ''), { code: 'CLOSED' }), other.close()]);
});

test('should let a responder make a request and reply while its client closes', async () => {
  const service = new NexusdClient(daemon.address);
  let hasStarted = false;
  await client.respond('inner', () => 'done');
  await service.respond('outer', async () => {
    hasStarted = true;
    await sleep(300);
    return (await service.request('inner', '')).payload;
  });
  const reply = client.request('outer', '');
  await until('the responder', () => hasStarted);
  await service.close({ timeoutMs: HOUR_MS });
  assert.equal((await reply).text(), 'done');
});

test('should acknowledge the job of a handler or a loop that closes its client', async () => {
  const close = `await client.close({ timeoutMs: ${HOUR_MS} })`;
  const readers = { handler: `await jobs.forEach(async () => ${close})`, loop: `for await (const job of jobs) { ${close}; job.ack(); }` };
  for (const [topic, reader] of Object.entries(readers)) {
    const outcome = await run(`
      const [client, publisher] = [1, 2].map(() => new NexusdClient('${daemon.address}'));
      const jobs = await client.subscribe('${topic}', { acknowledge: true });
      const receipt = publisher.publish('${topic}', '', { awaitDeliveryMs: 60000 });
      ${reader};
      console.log((await receipt).nodes[0].outcome);
      await publisher.close();`);
    assert.equal(outcome, 'delivered');
  }
});

test('should fail calls without a daemon, and let the process end', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const output = await run(`
    const client = new NexusdClient({ addresses: ['${address}'], timeoutMs: 500 });
    const results = await Promise.allSettled([client.publish('a', ''), client.subscribe('a'), client.request('a', '')]);
    console.log(results.map(({ reason }) => reason.code + ' ' + reason.message.includes('${address}')).join());`);
  assert.equal(output, 'UNAVAILABLE true,UNAVAILABLE true,UNAVAILABLE true');
});

test('should leave nothing that keeps the process alive when it is closed at a frozen daemon', async (t) => {
  t.after(() => daemon.process.kill('SIGCONT'));
  const output = await run(`
    const [client, dialing] = [1, 2].map(() => new NexusdClient('${daemon.address}'));
    const reading = (await client.subscribe('frozen', { acknowledge: true })).forEach(() => {});
    await client.publish('frozen', '');
    process.kill(${daemon.process.pid}, 'SIGSTOP');
    await new Promise((resolve) => setTimeout(resolve, 300));
    const calls = [client.publish('a', ''), client.publish('a', '', { awaitDeliveryMs: 1 }), dialing.publish('a', '')];
    const results = Promise.allSettled(calls);
    await Promise.all([client.close({ timeoutMs: 300 }), dialing.close({ timeoutMs: 300 }), reading]);
    console.log((await results).map(({ reason }) => reason.code).join());
    // Runs only if something else keeps the process alive.
    setTimeout(() => console.log(process.getActiveResourcesInfo()), 4000).unref();`);
  assert.equal(output, 'UNANSWERED,UNANSWERED,CLOSED');
});

test('should send nothing twice when the answers and the end of a draining daemon are read at once', async (t) => {
  const draining = await Daemon.start('draining');
  const moving = new NexusdClient({ addresses: [draining.address, daemon.address] }).on('disconnect', () => {});
  t.after(() => Promise.all([moving.close(), draining.kill()]));
  await client.subscribe('once', () => {});
  await moving.publish('once', '');
  draining.process.kill('SIGSTOP');
  const receipts = [];
  for (let batch = 0; batch < 4; batch++) {
    receipts.push(moving.publish('once', ''));
    await sleep(50);
  }
  draining.process.kill('SIGCONT');
  // Blocks this event loop until the daemon has accepted the messages and stopped listening.
  const script = `
    const metrics = () => fetch('http://127.0.0.1:${draining.ports.admin}/metrics').then((r) => r.text(), () => '');
    const pause = () => new Promise((resolve) => setTimeout(resolve, 50));
    while (!/^nexusd_messages_published_total.* 5/m.test(await metrics())) await pause();
    process.kill(${draining.process.pid}, 'SIGTERM');
    while (await metrics()) await pause();`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', script], { timeout: 60_000 });
  // Only the second daemon has a subscriber.
  assert.deepEqual((await Promise.all(receipts)).map(({ receivers }) => receivers), [0, 0, 0, 0]);
});
