// What the shared scenarios of tracked jobs leave out: arguments, time limits, loops, and the end of waits.
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { after, before, test } = require('node:test');
const { JobFailedError, NexusdClient } = require('nexusd-client');
const { Daemon } = require('./daemon.js');

const WORKERS = { group: 'workers', acknowledge: true };

let daemon;
let client;

before(async () => {
  daemon = await Daemon.start('tracking');
  client = new NexusdClient(daemon.address);
});

after(async () => {
  await client?.close();
  await daemon?.kill();
});

test('should take the result of a loop, and cancel its next job', async () => {
  const jobs = await client.subscribe('loop', WORKERS);
  const first = await client.submitJson('loop', 1, { keepMs: 3_600_000 });
  const second = await client.submitJson('loop', 2);
  for await (const job of jobs) {
    if (job.json() === 1) {
      job.ack({ result: '{"n":1}', contentType: 'application/json' });
    } else {
      await Promise.all([once(job.signal, 'abort'), client.cancel(second.id)]);
      assert.equal(job.signal.reason.code, 'CANCELLED');
      break;
    }
  }
  const result = await client.jobResult(first.id.toUpperCase());
  assert.deepEqual([result.json(), result.contentType], [{ n: 1 }, 'application/json']);
  const { keptUntil, endedAt, attempts } = await client.job(first.id);
  assert.deepEqual([keptUntil - endedAt, attempts], [3_600_000, 1]);
  await assert.rejects(second.result(), (error) => error instanceof JobFailedError && error.state.state === 'cancelled');
});

test('should track a job with copied headers only if it is submitted', async () => {
  await client.subscribe('copies', WORKERS, (job) => JSON.stringify(job.headers));
  const headers = (await (await client.submit('copies', '')).result()).json();
  await assert.rejects(client.job((await client.publish('copies', '', { headers })).messageId), { code: 'NOT_FOUND' });
  await (await client.submit('copies', '', { headers })).result();
});

test('should end a wait at its timeout, by its signal, and with the client', async () => {
  await client.subscribe('later', WORKERS, () => {});
  const job = await client.submit('later', '', { delayMs: 3_600_000 });
  await assert.rejects(job.result({ timeoutMs: 200 }), { code: 'DEADLINE_EXCEEDED' });
  await assert.rejects(job.result({ signal: AbortSignal.timeout(1) }), { name: 'TimeoutError' });
  const other = new NexusdClient(daemon.address);
  const states = other.watchJob(job.id);
  assert.equal((await states.next()).value.state, 'delayed');
  await other.close();
  await assert.rejects(states.next(), { code: 'CLOSED' });
});

test('should refuse a time to keep the outcome that is out of range', async () => {
  for (const keepMs of [0, 15 * 86_400_000]) {
    await assert.rejects(client.submit('later', '', { keepMs }), { code: 'INVALID_ARGUMENT', message: /^keepMs is/ });
  }
});

test('should tell with a timeout of 0 whether a job has its result', async (t) => {
  await client.subscribe('polled', WORKERS, () => 'there');
  const [done, delayed] = [await client.submit('polled', ''), await client.submit('polled', '', { delayMs: 3_600_000 })];
  await done.result();
  // Its first state takes longer than any timer of 0 ms, since it has to connect.
  const other = new NexusdClient(daemon.address);
  t.after(() => other.close());
  assert.equal((await other.jobResult(done.id, { timeoutMs: 0 })).text(), 'there');
  await assert.rejects(delayed.result({ timeoutMs: 0 }), { code: 'DEADLINE_EXCEEDED', message: /it is delayed$/ });
});

test('should keep reading the stream of watches that nobody reads', async () => {
  await (await client.subscribe('unread', WORKERS)).close();
  const jobs = await Promise.all(Array.from({ length: 40 }, () => client.submit('unread', '')));
  const watches = jobs.map((job) => client.watchJob(job.id));
  await Promise.all(watches.map((watch) => watch.next()));
  // Together, the results exceed the window of the stream.
  await client.subscribe('unread', WORKERS, () => Buffer.alloc(65_536));
  await Promise.all(jobs.map((job) => job.result()));
  for (const watch of watches) {
    assert.deepEqual((await Array.fromAsync(watch)).map(({ state }) => state), ['done']);
  }
});

test('should read the cancellation of a running job behind a full inbox', { timeout: 120_000 }, async (t) => {
  // Handlers then seem to take no time, so the worker prefetches all it can, and returns nothing for having waited.
  const nowMs = performance.now();
  t.mock.method(performance, 'now', () => nowMs);
  const [holding, blocking, end] = Array.from({ length: 3 }, () => Promise.withResolvers());
  t.after(end.resolve);
  await client.subscribe('behind', { group: 'workers', acknowledge: { maxInFlight: 1000 }, concurrency: 2 }, async (job) => {
    if (job.text() === 'held') {
      holding.resolve();
      await once(job.signal, 'abort');
      job.signal.throwIfAborted();
    } else if (job.text() === 'blocks') {
      // The daemon fills the place of this job too, with one more than the largest prefetch.
      job.ack();
      blocking.resolve();
      await end.promise;
    }
  });
  const publish = (count) => Promise.all(Array.from({ length: count }, () => client.publish('behind', '')));
  await publish(40);
  const held = await client.submit('behind', 'held');
  await client.publish('behind', 'blocks');
  await Promise.all([holding.promise, blocking.promise]);
  await publish(300);
  await client.cancel(held.id);
  await assert.rejects(held.result(), (error) => error.state.state === 'cancelled');
});
