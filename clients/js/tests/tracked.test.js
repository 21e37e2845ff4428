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
