'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { NexusdClient } = require('nexusd-client');
const { Daemon, Relay, until } = require('./daemon.js');

/** Limits that a test does not reach on a busy machine. */
const ROOMY = { NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT: '100000' };

/** Publishes numbered messages until it is stopped, and notes which ones a daemon has confirmed. */
class Numbers {
  confirmed = [];
  failures = [];
  #next = 0;
  #isStopped = false;

  constructor(client, topic, options) {
    this.done = this.#run(client, topic, options);
  }

  async #run(client, topic, options) {
    const answers = [];
    while (!this.#isStopped) {
      await client.outboxSpace();
      const number = this.#next++;
      const answer = client.publish(topic, String(number), options).then(
        () => this.confirmed.push(number),
        (error) => this.failures.push(error),
      );
      answers.push(answer);
      if (number % 20 === 0) await answer;
    }
    await Promise.all(answers);
  }

  get published() {
    return this.#next;
  }

  stop() {
    this.#isStopped = true;
    return this.done;
  }
}

/** Reads a subscription in the background. */
function collect(subscription) {
  const numbers = [];
  const gaps = [];
  subscription.on('gap', (gap) => gaps.push(gap.missed));
  subscription.forEach((message) => numbers.push(Number(message.text()))).catch(() => {});
  return { numbers, gaps, subscription };
}

function client(...addresses) {
  const created = new NexusdClient({ addresses });
  created.on('disconnect', () => {});
  return created;
}

/** Messages through several daemons may overtake each other. */
const sorted = (numbers) => numbers.filter((number) => number >= 0).sort((a, b) => a - b);

const upTo = (end) => Array.from({ length: end }, (_, i) => i);

test('should continue after a broken connection without loss or repetition', async () => {
  const daemon = await Daemon.start('broken', ROOMY);
  const relay = await Relay.to(daemon);
  const subscriber = client(relay.address);
  const publisher = client(daemon.address);
  try {
    const received = collect(await subscriber.subscribe('numbers/#'));
    const numbers = new Numbers(publisher, 'numbers/one');
    for (let round = 1; round <= 3; round++) {
      const before = received.numbers.length;
      await until('messages', () => received.numbers.length > before + 500);
      relay.cut();
      const published = numbers.published;
      await until('messages meanwhile', () => numbers.published > published + 100);
      relay.restore();
    }
    await until('the last resumption', () => received.numbers.length > 1600);
    await numbers.stop();
    await until('all messages', () => received.numbers.length >= numbers.published);
    assert.deepEqual(received.numbers, upTo(numbers.published));
    assert.deepEqual(received.gaps, []);
    assert.equal(numbers.failures.length, 0);
  } finally {
    await Promise.all([subscriber.close(), publisher.close()]);
    relay.close();
    await daemon.kill();
  }
});

test('should recover more messages than the queue of their subscription holds', async () => {
  const daemon = await Daemon.start('gap', { NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT: '10' });
  const relay = await Relay.to(daemon);
  const subscriber = client(relay.address);
  const publisher = client(daemon.address);
  try {
    const received = collect(await subscriber.subscribe('numbers'));
    const publish = (from, to) =>
      Promise.all(upTo(to).slice(from).map((number) => publisher.publish('numbers', String(number))));
    await publish(0, 5);
    await until('the first messages', () => received.numbers.length === 5);
    relay.cut();
    await publish(5, 55);
    relay.restore();
    await until('the last messages', () => received.numbers.length >= 55);
    assert.deepEqual(received.numbers, upTo(55));
    assert.deepEqual(received.gaps, []);
    assert.equal(received.subscription.statistics.missed, 0);
  } finally {
    await Promise.all([subscriber.close(), publisher.close()]);
    relay.close();
    await daemon.kill();
  }
});

test('should report a gap and continue when the next daemon belongs to another mesh', async () => {
  const daemons = await Promise.all(['one', 'another'].map((name) => Daemon.start(name, { NEXUSD_CLUSTER_ID: name })));
  const moving = client(...daemons.map((daemon) => daemon.address));
  try {
    const received = collect(await moving.subscribe('numbers'));
    await daemons[0].kill();
    await until('the gap', () => received.gaps.length > 0);
    await moving.publish('numbers', '1');
    await until('the message', () => received.numbers.length === 1);
    assert.deepEqual(received.gaps, [undefined]);
  } finally {
    await moving.close();
    await Promise.all(daemons.map((daemon) => daemon.kill()));
  }
});

test('should get what any node publishes after the subscription is known everywhere', async () => {
  const daemons = await Daemon.startMesh(['first', 'second', 'third']);
  const clients = daemons.map((daemon) => client(daemon.address));
  try {
    const subscription = await clients[0].subscribe('early', { awaitInterestMs: 30_000 });
    assert.deepEqual(subscription.interest, { nodes: 2, informed: 2 });
    const receipts = await Promise.all(clients.map((publisher, i) => publisher.publish('early', String(i))));
    assert.deepEqual(receipts.map((receipt) => receipt.receivers), [1, 1, 1]);
    const received = collect(subscription);
    await until('all messages', () => received.numbers.length === 3);
    assert.deepEqual(sorted(received.numbers), upTo(3));
  } finally {
    await Promise.all(clients.map((each) => each.close()));
    await Promise.all(daemons.map((daemon) => daemon.kill()));
  }
});

test('should move to the next daemon at once when one stops, and lose nothing', async () => {
  const [stopped, other] = await Daemon.startMesh(['stopped', 'other'], ROOMY);
  const moving = client(stopped.address, other.address);
  const staying = client(other.address);
  try {
    const moved = collect(await moving.subscribe('numbers'));
    const stayed = collect(await staying.subscribe('numbers'));
    await until('interest', async () => (await moving.publish('numbers', '-1')).receivers === 2);
    const numbers = new Numbers(moving, 'numbers');
    await until('messages', () => stayed.numbers.length > 1000);
    await stopped.terminate();
    const published = numbers.published;
    await until('messages through the other daemon', () => numbers.confirmed.length > published + 1000);
    await numbers.stop();
    assert.deepEqual(numbers.failures, []);
    await until('all messages', () => sorted(stayed.numbers).length >= numbers.published);
    assert.deepEqual(sorted(stayed.numbers), upTo(numbers.published));
    await until('all messages of the moved subscription', () => sorted(moved.numbers).length >= numbers.published);
    assert.deepEqual(sorted(moved.numbers), upTo(numbers.published));
    assert.deepEqual(moved.gaps, []);
  } finally {
    await Promise.all([moving.close(), staying.close()]);
    await Promise.all([stopped.kill(), other.kill()]);
  }
});

test('should account for every message when a daemon is killed', async () => {
  const [killed, other] = await Daemon.startMesh(['killed', 'other'], ROOMY);
  const moving = client(killed.address, other.address);
  const staying = client(other.address);
  try {
    const moved = collect(await moving.subscribe('numbers'));
    const stayed = collect(await staying.subscribe('numbers'));
    await until('interest', async () => (await staying.publish('numbers', '-1')).receivers === 2);
    const own = new Numbers(moving, 'own');
    const numbers = new Numbers(staying, 'numbers');
    await until('messages', () => moved.numbers.length > 1000 && own.confirmed.length > 1000);
    await killed.kill();
    const published = own.published;
    await until('messages through the other daemon', () => own.confirmed.length > published + 1000);
    await Promise.all([own.stop(), numbers.stop()]);
    const { published: sent, confirmed, failed } = moving.statistics;
    assert.equal(sent, confirmed + failed);
    assert.deepEqual([...new Set(own.failures.map((error) => error.code))].filter((code) => code !== 'UNANSWERED'), []);
    assert.equal(failed, own.failures.length);
    await until('all messages', () => sorted(stayed.numbers).length >= numbers.published);
    assert.deepEqual(sorted(stayed.numbers), upTo(numbers.published));
    await until('all messages of the moved subscription', () => sorted(moved.numbers).length >= numbers.published);
    assert.deepEqual(sorted(moved.numbers), upTo(numbers.published));
    assert.deepEqual(moved.gaps, []);
  } finally {
    await Promise.all([moving.close(), staying.close()]);
    await Promise.all([killed.kill(), other.kill()]);
  }
});
