'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { redialDelayMs } = require('nexusd-client/dist/backoff.js');
const { defaultAddress } = require('nexusd-client/dist/connector.js');
const { Fifo } = require('nexusd-client/dist/fifo.js');
const { RetainedValues } = require('nexusd-client/dist/retained-values.js');
const { sidecar } = require('nexusd-client/dist/rpc.js');
const { SeenMessages } = require('nexusd-client/dist/seen-messages.js');

test('should take its address from the environment, or else localhost', () => {
  assert.deepEqual([{ NEXUSD_ADDRESS: 'node-2:1' }, {}].map(defaultAddress), ['node-2:1', 'localhost:5672']);
});

test('should dial every address once before it waits, and then up to twice as long after each round', () => {
  const limits = { initialMs: 100, maxMs: 1000 };
  const longest = (failures, addresses) => redialDelayMs(failures, addresses, limits, () => 1);
  assert.deepEqual([0, 1, 2, 3, 4, 5, 6].map((failures) => longest(failures, 3)), [0, 0, 0, 100, 0, 0, 200]);
  assert.deepEqual([0, 1, 2, 3, 4, 5, 6].map((failures) => longest(failures, 1)), [0, 100, 200, 400, 800, 1000, 1000]);
  assert.equal(redialDelayMs(1e6, 1, limits, () => 0.5), 500);
});

test('should keep the order of a queue in which items are put back', () => {
  const fifo = new Fifo();
  const expected = Array.from({ length: 5000 }, (_, i) => i);
  expected.forEach((i) => fifo.push(i));
  const taken = expected.slice(0, 3000).map(() => fifo.shift());
  assert.deepEqual(taken, expected.slice(0, 3000));
  assert.equal(fifo.size, 2000);
  fifo.putBack(taken.slice(2000));
  const rest = [];
  while (fifo.peek() !== undefined) rest.push(fifo.shift());
  assert.deepEqual(rest, expected.slice(2000));
  assert.equal(fifo.shift(), undefined);
  assert.equal(fifo.size, 0);
});

test('should recognize the last messages only', () => {
  const seen = new SeenMessages(4096);
  for (let i = 0; i < 10_000; i++) seen.add(`id ${i}`);
  assert.equal(seen.has('id 5904'), true);
  assert.equal(seen.has('id 5903'), false);
});

test('should not let a map go back while its new node catches up', () => {
  const { CHANGE_CURRENT, CHANGE_SET } = sidecar.ChangeKind;
  const values = new RetainedValues(() => {});
  for (const [kind, timestampMs] of [[CHANGE_CURRENT, 3], [CHANGE_CURRENT, 1], [CHANGE_SET, 2]]) {
    const message = new sidecar.Message({ topic: 't', payload: Buffer.from(String(timestampMs)), timestampMs });
    values.apply({ changes: [{ kind, message }], caughtUp: kind === CHANGE_CURRENT }, kind === CHANGE_CURRENT);
    assert.equal(values.byTopic.get('t').text(), '3');
  }
});
