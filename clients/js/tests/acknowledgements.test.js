'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { after, before, test } = require('node:test');
const { NexusdClient } = require('nexusd-client');
const { Daemon, Relay, until } = require('./daemon.js');

let daemon;
let client;

before(async () => {
  daemon = await Daemon.start('acknowledging');
  client = new NexusdClient(daemon.address);
});

after(async () => {
  await client?.close();
  await daemon?.kill();
});

test('should get the next message of a loop after an acknowledgement', async () => {
  const subscription = await client.subscribe('loop', { acknowledge: { maxInFlight: 1 } });
  for (const text of ['1', '2', '3']) await client.publish('loop', text);
  const received = [];
  for await (const message of subscription) {
    assert.equal(message.deliveryCount, 1);
    // With one message in flight, the next one comes only after an acknowledgement.
    message.ack();
    if (received.push(message.text()) === 3) break;
  }
  assert.deepEqual(received, ['1', '2', '3']);
});

test('should end a loop that reports none of its first ten deliveries', async () => {
  const subscription = await client.subscribe('forgetful', { acknowledge: true });
  for (let i = 0; i < 10; i++) await client.publish('forgetful', String(i));
  const received = [];
  await assert.rejects(async () => {
    for await (const message of subscription) received.push(message);
  }, /call message\.ack\(\)/);
  assert.deepEqual(received.map((message) => message.outcome), Array(10).fill('rejected'));
});

test('should fail the attempt of a handler that yields', async () => {
  const subscription = await client.subscribe('yielding', { acknowledge: { maxDeliveries: 1 } }, async function* () {});
  const failure = new Promise((resolve) => subscription.on('failure', resolve));
  await client.publish('yielding', 'job');
  const { message, error } = await failure;
  assert.match(error.message, /returned a generator/);
  assert.equal(message.outcome, 'rejected');
  await subscription.close();
});

test('should have a rejected message delivered again', async () => {
  const subscription = await client.subscribe('rejected', { acknowledge: true });
  await client.publish('rejected', 'once more');
  const counts = [];
  for await (const message of subscription) {
    counts.push(message.deliveryCount);
    if (counts.length === 3) {
      message.ack();
      break;
    }
    message.reject({ delayMs: 10 });
  }
  assert.deepEqual(counts, [1, 2, 3]);
});

test('should give up a message whose handler fails too often', async () => {
  const letters = await client.subscribe('dead');
  const subscription = await client.subscribe('poison', {
    acknowledge: { maxDeliveries: 2, deadLetterTopic: 'dead' },
  });
  const failures = [];
  subscription.on('failure', ({ error }) => failures.push(error.message));
  const handled = [];
  const reading = subscription.forEach(
    (message) => {
      if (message.text() === 'bad') throw new Error('cannot read it');
      handled.push(message.text());
    },
    { redeliveryDelayMs: 0 },
  );
  await client.publish('poison', 'bad');
  await client.publish('poison', 'good');
  for await (const letter of letters) {
    assert.equal(letter.text(), 'bad');
    assert.equal(letter.headers['nexusd-dead-letter-topic'], 'poison');
    break;
  }
  await until('the other message', () => handled.length === 1);
  assert.deepEqual(failures, ['cannot read it', 'cannot read it']);
  await subscription.close();
  await reading;
});

test('should process every message once when connections break', async () => {
  const relay = await Relay.to(daemon);
  const worker = new NexusdClient({ addresses: [relay.address] });
  worker.on('disconnect', () => {});
  const subscription = await worker.subscribe('jobs', { acknowledge: { maxInFlight: 10 } });
  const processed = [];
  const reading = subscription.forEach(
    async (message) => {
      await new Promise((resolve) => setImmediate(resolve));
      processed.push(Number(message.text()));
    },
    { concurrency: 3 },
  );
  const count = 2000;
  const published = Promise.all(Array.from({ length: count }, (_, i) => client.publish('jobs', String(i))));
  for (const milestone of [300, 900, 1500]) {
    await until('messages', () => processed.length >= milestone);
    relay.cut();
    relay.restore();
  }
  await published;
  await until('all messages', () => new Set(processed).size === count);
  assert.equal(processed.length, count);
  assert.equal(subscription.statistics.missed, 0);
  await worker.close();
  await reading;
  relay.close();
});

test('should continue a name after what was processed', async () => {
  const subscribe = (handler) => client.subscribe('named', { durable: 'name' }, handler);
  const seen = [];
  const fail = (message) => {
    seen.push(message.text());
    throw new Error('a fault');
  };
  const first = await subscribe();
  const gaps = [];
  first.on('gap', ({ reason }) => gaps.push(reason));
  for (const text of 'abc') await client.publish('named', text);
  for await (const message of first) {
    if (seen.push(message.text()) === 2) break;
  }
  await assert.rejects((await subscribe()).forEach(fail), /a fault/);
  const third = (await subscribe(fail)).on('failure', () => {});
  await until('the last message', () => seen.includes('c'));
  await third.close();
  assert.match(seen.join(''), /^abbb+c/);
  await client.publish('named', 'd');
  // Leaving the loop, the end of forEach and a failure event all leave b to the successor.
  const rest = new Set();
  for await (const message of await subscribe()) {
    if (rest.add(message.text()).size === 3) break;
  }
  assert.deepEqual([...rest].sort(), ['b', 'c', 'd']);
  assert.deepEqual(gaps, ['unknown_position']);
  await assert.rejects(client.subscribe('named', { durable: '' }), /durable is empty/);
});

test('should keep the job of a handler that blocks the event loop beyond its lease and the keepalive', async () => {
  const strict = await Daemon.start('blocked', { NEXUSD_CONNECTIONS_KEEPALIVE_INTERVAL_MS: '1000', NEXUSD_CONNECTIONS_KEEPALIVE_TIMEOUT_MS: '6000' });
  const worker = new NexusdClient(strict.address);
  try {
    const started = [];
    const compute = (job) => {
      started.push(`${job.text()} ${job.deliveryCount}`);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, job.text() === 'long' ? 9000 : 0);
    };
    const resumes = [];
    const jobs = await worker.subscribe('blocked', { group: 'g', acknowledge: { timeoutMs: 6000, timeLimitMs: 0 } }, compute);
    jobs.on('resume', (address) => resumes.push(address));
    await Promise.all(['long', 'next'].map((text) => worker.publish('blocked', text)));
    await until('the next job', () => started.length === 2);
    assert.deepEqual([started, resumes], [['long 1', 'next 1'], []]);
  } finally {
    await worker.close();
    await strict.kill();
  }
});

test('should keep a job as failed after an hour by default', async (t) => {
  const worker = new NexusdClient(daemon.address);
  t.after(() => worker.close());
  const letters = [];
  await worker.subscribe('failed/hour', {}, (letter) => void letters.push(letter));
  const now = performance.now.bind(performance);
  const jobs = await worker.subscribe('hour', { group: 'g', acknowledge: { deadLetterTopic: 'failed/hour' } }, async (job) => {
    const aborted = once(job.signal, 'abort');
    const clock = t.mock.method(performance, 'now', () => now() + 3_600_000);
    await aborted;
    clock.mock.restore();
  });
  jobs.on('failure', () => {});
  await worker.publish('hour', 'job');
  await until('the dead letter', () => letters.length === 1);
  assert.match(letters[0].headers['nexusd-dead-letter-error'], /default time limit of 3600000 ms.*timeLimitMs/);
  assert.equal(letters[0].headers['nexusd-dead-letter-deliveries'], '1');
});
