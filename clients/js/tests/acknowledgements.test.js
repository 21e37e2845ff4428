'use strict';

const assert = require('node:assert/strict');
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

test('should acknowledge a message when the loop asks for the next one', async () => {
  const subscription = await client.subscribe('loop', { acknowledge: { maxInFlight: 1 } });
  for (const text of ['1', '2', '3']) await client.publish('loop', text);
  const received = [];
  for await (const message of subscription) {
    assert.equal(message.deliveryCount, 1);
    // With one message in flight, the next one comes only after an acknowledgement.
    if (received.push(message.text()) === 3) break;
  }
  assert.deepEqual(received, ['1', '2', '3']);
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
  await client.publish('named', 'd');
  for await (const message of await subscribe()) {
    seen.push(message.text());
    break;
  }
  // Leaving the loop and the end of forEach leave b to the successor. A failure event does not.
  assert.equal(seen.join(''), 'abbbcd');
  assert.deepEqual(gaps, ['unknown_position']);
  await assert.rejects(client.subscribe('named', { durable: '' }), /durable is empty/);
});
