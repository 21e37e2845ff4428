'use strict';

const assert = require('node:assert/strict');
const { after, before, test } = require('node:test');
const { NexusdClient } = require('nexusd-client');
const { Daemon, freePort, until } = require('./daemon.js');

let daemon;
let client;

before(async () => {
  daemon = await Daemon.start('messages', { NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT: '100000' });
  client = new NexusdClient(daemon.address);
});

after(async () => {
  await client?.close();
  await daemon?.kill();
});

/** Takes a number of messages, and ends the subscription. */
async function take(subscription, count) {
  const messages = [];
  for await (const message of subscription) {
    if (messages.push(message) === count) break;
  }
  return messages;
}

test('should deliver a message with all its properties', async () => {
  const subscription = await client.subscribe('properties/+');
  const payload = Buffer.from([0, 255, 128, 10]);
  const receipt = await client.publish('properties/one', payload, {
    contentType: 'application/octet-stream',
    correlationId: 'c-1',
    headers: { unit: 'K', ü: 'ä' },
  });
  assert.equal(receipt.receivers, 1);
  const [message] = await take(subscription, 1);
  assert.equal(message.id, receipt.messageId);
  assert.equal(message.topic, 'properties/one');
  assert.deepEqual(message.payload, payload);
  assert.equal(message.contentType, 'application/octet-stream');
  assert.equal(message.correlationId, 'c-1');
  assert.deepEqual({ ...message.headers }, { unit: 'K', ü: 'ä' });
  assert.equal(message.kind, 'live');
  assert.equal(message.time.getUTCFullYear(), new Date().getUTCFullYear());
});

test('should deliver many messages once and in order', async () => {
  const count = 20_000;
  const subscription = await client.subscribe('many');
  const received = take(subscription, count);
  const before = client.statistics;
  for (let i = 0; i < count; i++) {
    await client.outboxSpace();
    client.publish('many', String(i)).catch(() => {});
  }
  const numbers = (await received).map((message) => Number(message.text()));
  assert.deepEqual(numbers, Array.from({ length: count }, (_, i) => i));
  await until('all answers', () => client.statistics.confirmed - before.confirmed === count);
  assert.equal(client.statistics.failed, before.failed);
  assert.equal(subscription.statistics.received, count);
});

test('should deliver the properties and all sizes of messages that come in batches', async () => {
  const subscription = await client.subscribe('batched/#');
  const sizes = [0, 1, 127, 128, 16_383, 16_384, 70_000, 3];
  const sent = sizes.flatMap((size, index) => [
    ['batched/ä', Buffer.alloc(size, index), undefined],
    ['batched/ö', 'ü'.repeat(size), undefined],
    [`batched/${index}`, 'x', { headers: { size: `${size}` }, contentType: 'text/plain', correlationId: `${index}` }],
  ]);
  const receipts = await Promise.all(sent.map((message) => client.publish(...message)));
  let index = 0;
  for await (const { id, topic, payload, headers, contentType, correlationId } of subscription) {
    const [sentTopic, sentPayload, options] = sent[index];
    assert.deepEqual([id, topic, payload], [receipts[index].messageId, sentTopic, Buffer.from(sentPayload)]);
    assert.deepEqual({ headers, contentType, correlationId }, options ?? { headers: {}, contentType: '', correlationId: '' });
    if (++index === sent.length) break;
  }
});

test('should deliver the kept message of a topic first', async () => {
  await client.publish('state', '{"on":true}', { retain: true });
  const [message] = await take(await client.subscribe('state', { retained: true }), 1);
  assert.deepEqual(message.json(), { on: true });
  assert.equal(message.kind, 'retained');
});

test('should share messages within a group', async () => {
  const members = await Promise.all([1, 2].map(() => client.subscribe('work', { group: 'workers' })));
  const received = [];
  const done = members.map((member) => member.forEach((message) => received.push(message.text())));
  await Promise.all(Array.from({ length: 100 }, (_, i) => client.publish('work', String(i))));
  await until('all messages', () => received.length >= 100);
  await Promise.all(members.map((member) => member.close()));
  await Promise.all(done);
  assert.equal(new Set(received).size, 100);
  assert.equal(received.length, 100);
});

test('should fail only the message that is refused', async () => {
  const results = await Promise.allSettled([
    client.publish('refused/good', '1'),
    client.publish('refused/+', '2'),
    client.publish('refused/large', Buffer.alloc(7_000_000)),
    client.publish('refused/good', '3'),
  ]);
  assert.deepEqual(results.map((result) => result.status), ['fulfilled', 'rejected', 'rejected', 'fulfilled']);
  assert.equal(results[1].reason.code, 'REFUSED');
  assert.match(results[1].reason.message, /refused\/\+/);
  assert.equal(results[2].reason.code, 'RESOURCE_EXHAUSTED');
});

test('should fail a subscription that is refused', async () => {
  await assert.rejects(client.subscribe('a//b'), { code: 'INVALID_ARGUMENT' });
});

test('should slow down only the subscription that is not read, and report what is dropped', async () => {
  const count = 3000;
  const payload = Buffer.alloc(4000);
  const slow = await client.subscribe('flood', { maxQueued: 100 });
  const fast = await client.subscribe('flood');
  const drops = [];
  slow.on('drop', (drop) => drops.push(drop));
  const received = take(fast, count);
  for (let i = 0; i < count; i += 100) {
    await Promise.all(Array.from({ length: 100 }, () => client.publish('flood', payload)));
  }
  assert.equal((await received).length, count);
  let taken = 0;
  const reading = slow.forEach(() => taken++);
  await until('an account of every message', () => taken + slow.statistics.dropped === count);
  assert.ok(taken < count, 'a subscription that is not read gets fewer messages');
  assert.equal(drops.reduce((sum, drop) => sum + drop.dropped, 0), slow.statistics.dropped);
  await slow.close();
  await reading;
});

test('should bound the messages that wait for a daemon', async () => {
  const addresses = [`127.0.0.1:${await freePort()}`];
  const failing = new NexusdClient({ addresses, maxOutboxMessages: 2 });
  const dropping = new NexusdClient({ addresses, maxOutboxMessages: 2, whenOutboxFull: 'drop-oldest' });
  for (const [lonely, refused] of [[failing, 2], [dropping, 0]]) {
    lonely.on('disconnect', () => {});
    const results = Promise.allSettled(['0', '1', '2'].map((text) => lonely.publish('lonely', text)));
    await lonely.close({ timeoutMs: 0 });
    const codes = (await results).map((result) => result.reason.code);
    assert.equal(codes.indexOf('OUTBOX_FULL'), refused);
    assert.equal(codes.filter((code) => code === 'CLOSED').length, 2);
    assert.deepEqual(lonely.statistics, { published: 3, confirmed: 0, failed: 3 });
    await assert.rejects(lonely.publish('lonely', ''), { code: 'CLOSED' });
  }
});

test('should close while it connects', async () => {
  // The test process ends only when every connection is closed.
  const hasty = new NexusdClient(daemon.address);
  const results = Promise.allSettled([hasty.publish('hasty', ''), hasty.subscribe('hasty')]);
  await hasty.close({ timeoutMs: 0 });
  assert.equal((await results)[1].reason.code, 'CLOSED');
});

test('should fail the subscription whose handler fails', async () => {
  const subscription = await client.subscribe('failing');
  const handled = subscription.forEach(() => {
    throw new Error('no');
  });
  await client.publish('failing', '');
  await assert.rejects(handled, { message: 'no' });
});

test('should wait until every subscriber has a message', async () => {
  const read = await client.subscribe('receipts/read');
  const delivered = await client.publish('receipts/read', 'a', { awaitDeliveryMs: 60_000 });
  assert.deepEqual(
    delivered.nodes.map(({ outcome, subscribers, dropped }) => ({ outcome, subscribers, dropped })),
    [{ outcome: 'delivered', subscribers: 1, dropped: 0 }],
  );
  assert.equal((await take(read, 1))[0].text(), 'a');

  // Delivered is only what is acknowledged, and others are not held up meanwhile.
  const silent = await client.subscribe('receipts/silent', { acknowledge: {} });
  const slow = client.publish('receipts/silent', 'b', { awaitDeliveryMs: 1000 });
  assert.deepEqual((await client.publish('receipts/none', 'c')).nodes, []);
  const [node] = (await slow).nodes;
  assert.equal(node.outcome, 'timed-out');
  await silent.close();

  await assert.rejects(client.publish('a//b', '', { awaitDeliveryMs: 1000 }), { name: 'NexusdError' });
  const { published, confirmed, failed } = client.statistics;
  assert.equal(confirmed + failed, published);
});
