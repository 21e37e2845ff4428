// The client where it meets its application: closing, blocked event loops, probes, traces and tests.
'use strict';

const assert = require('node:assert/strict');
const { AsyncLocalStorage } = require('node:async_hooks');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const net = require('node:net');
const { after, before, test } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const { NexusdClient, createTestMessage, startTestDaemon } = require('nexusd-client');
const { Relay, freePort, until } = require('./daemon.js');

const HOUR_MS = 3_600_000;

let daemon;
let port;
let client;

before(async () => {
  daemon = await startTestDaemon();
  port = Number(daemon.address.split(':')[1]);
  client = new NexusdClient(daemon.address);
});

after(async () => {
  await client?.close();
  await daemon?.stop();
});

function publishMany(topic, count) {
  return Promise.all(Array.from({ length: count }, () => client.publish(topic, 'x')));
}

test('should start no handler after close, and count what it has discarded', async () => {
  const closing = new NexusdClient(daemon.address);
  let started = 0;
  const subscription = await closing.subscribe('slow', () => sleep(50, started++));
  const reported = once(subscription, 'drop');
  await publishMany('slow', 100);
  await until('a handler', () => started > 0);
  await closing.close({ timeoutMs: 200 });
  const atClose = started;
  const [{ dropped, reason }] = await reported;
  await sleep(200);
  assert.deepEqual([started, reason, dropped + started], [atClose, 'closed', 100]);
});

test('should not let a handler without acknowledgements wait for itself', async () => {
  for (const target of ['client', 'subscription']) {
    const closing = new NexusdClient(daemon.address);
    let returns = 0;
    const subscription = await closing.subscribe('itself', async () => {
      await sleep(20);
      await (target === 'client' ? closing : subscription).close({ timeoutMs: HOUR_MS });
      returns++;
    });
    const reported = once(subscription, 'drop');
    await publishMany('itself', 3);
    assert.equal((await reported)[0].dropped, 2);
    assert.equal(returns, 1);
    await closing.close();
  }
});

test('should let a loop drain its own client', async () => {
  const draining = new NexusdClient(daemon.address);
  const subscription = await draining.subscribe('loop');
  await publishMany('loop', 1000);
  let seen = 0;
  for await (const message of subscription) {
    if (seen++ === 0) await draining.drain({ timeoutMs: HOUR_MS });
    if (seen === 1000) await draining.publish('other', message.payload);
  }
  assert.equal(seen, 1000);
});

test('should have sent a report after flush', async () => {
  const dead = await client.subscribe('dead');
  const program = `const client = new (require('nexusd-client').NexusdClient)();
    const work = async (job) => { job.giveUp(); await job.flush(); process.kill(process.pid, 'SIGKILL'); };
    client.subscribe('job', work, { acknowledge: { deadLetterTopic: 'dead' } }).then(() => client.publish('job', 'last'));`;
  const env = { ...process.env, NEXUSD_ADDRESS: `127.0.0.1:${await freePort()}, ${daemon.address}` };
  await assert.rejects(promisify(execFile)(process.execPath, ['--eval', program], { cwd: __dirname, env }), { signal: 'SIGKILL' });
  for await (const message of dead) {
    assert.equal(message.text(), 'last');
    break;
  }
});

for (const [name, rest] of [
  ['blocks the event loop', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)'],
  ['exits', 'process.exit()'],
]) {
  test(`should send a report although the application then ${name}`, async (t) => {
    const topic = name.split(' ')[0];
    const dead = await client.subscribe(`dead/${topic}`);
    const program = `const client = new (require('nexusd-client').NexusdClient)('${daemon.address}');
      const work = (job) => { job.giveUp(); ${rest}; };
      const acknowledge = { timeoutMs: 0, deadLetterTopic: 'dead/${topic}' };
      client.subscribe('${topic}', work, { acknowledge }).then(() => client.publish('${topic}', 'last'));`;
    const child = execFile(process.execPath, ['--eval', program], { cwd: __dirname });
    t.after(() => child.kill('SIGKILL'));
    for await (const message of dead) {
      assert.equal(message.text(), 'last');
      break;
    }
  });
}

test('should not count an acknowledgement as late that was sent beside a blocked event loop', async () => {
  const seen = [];
  const jobs = await client.subscribe('early', { acknowledge: true });
  await publishMany('early', 3);
  for await (const job of jobs) {
    job.ack();
    if (seen.push(job.deliveryCount) === 3) break;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  }
  assert.deepEqual([seen, jobs.statistics.lateAcknowledgements], [[1, 1, 1], 0]);
});

test('should keep a link on which a message takes longer than a daemon may be silent', async (t) => {
  const slow = net.createServer((socket) => {
    const target = net.connect(port, '127.0.0.1');
    socket.on('error', () => {}).pipe(target);
    (async () => {
      for await (const chunk of target) {
        for (let at = 0; at < chunk.length; at += 1000) {
          socket.write(chunk.subarray(at, at + 1000));
          if (chunk.length > 1000) await sleep(100);
        }
      }
    })().catch(() => {});
  });
  await once(slow.listen(0, '127.0.0.1'), 'listening');
  const patient = new NexusdClient(`127.0.0.1:${slow.address().port}`);
  t.after(() => Promise.all([patient.close(), slow.close()]));
  const subscription = await patient.subscribe('large');
  await client.publish('large', Buffer.alloc(220_000));
  const lost = once(patient, 'disconnect').then(() => 'lost');
  assert.equal(await Promise.race([lost, subscription[Symbol.asyncIterator]().next().then(() => 'received')]), 'received');
});

test('should follow the connection of an idle client', async () => {
  const relay = await Relay.to({ ports: { app: port } });
  const idle = new NexusdClient(relay.address).on('disconnect', () => {});
  await until('a connection', () => idle.connection.isConnected);
  relay.close();
  await until('its loss', () => idle.connection.reason.includes(relay.address));
  await idle.close();
});

test('should continue a trace in the handler', async (t) => {
  const active = new AsyncLocalStorage();
  const key = Symbol.for('opentelemetry.js.api.1');
  t.after(() => delete globalThis[key]);
  globalThis[key] = {
    context: { active: () => active.getStore(), with: (context, work) => active.run(context, work) },
    propagation: {
      inject: (context, carrier, setter) => context && setter.set(carrier, 'traceparent', context),
      extract: (_, carrier, getter) => getter.get(carrier, 'traceparent'),
    },
  };
  await client.respond('traced', () => String(active.getStore()));
  assert.equal((await active.run('abc', () => client.request('traced', ''))).text(), 'abc');
  assert.equal((await client.request('traced', '')).text(), 'undefined');
});

test('should create a message for the test of a handler', () => {
  const message = createTestMessage('orders/1', '{"a":1}', { headers: { h: 'v' } });
  message.reject();
  message.ack();
  assert.deepEqual([message.json(), message.headers, message.outcome], [{ a: 1 }, { h: 'v' }, 'rejected']);
});

test('should tell a postponed message from a rejected one', () => {
  const [postponed, rejected] = [createTestMessage('t', ''), createTestMessage('t', '')];
  postponed.postpone(1000);
  rejected.reject();
  rejected.postpone(1000);
  assert.deepEqual([postponed.isPostponed, rejected.isPostponed], [true, false]);
});

test('should tell an abandoned request by its deadline', () => {
  const isAbandoned = (text) => createTestMessage('t', '', { headers: { 'reply-deadline': text } }).isAbandoned;
  assert.deepEqual(['1000', '', 'soon', '-1', '99999999999999'].map(isAbandoned), [true, false, false, false, false]);
});

test('should say where it looks for a daemon', async () => {
  await assert.rejects(startTestDaemon({ jar: 'missing.jar' }), /missing\.jar/);
});
