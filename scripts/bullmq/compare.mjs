// compare.mjs DIRECTORY JOBS ROUNDS STORED: measures tracked jobs on NexusD and on BullMQ in turns, from the submission to the result.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { createServer } from 'node:net';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { NexusdClient } from 'nexusd-client';

const BODY = 'x'.repeat(256);
const RESULT = 'r'.repeat(64);
const IN_FLIGHT = 1000;
const CONCURRENCY = 100;
const LOOK_UPS = 3000;
const START_MS = 120_000;
const DAY_S = 86_400;

const directory = process.argv[2];
const [jobs, rounds, stored] = process.argv.slice(3).map(Number);
const median = (values) => values.toSorted((one, other) => one - other)[values.length >> 1];
const whole = (value) => Math.round(value).toLocaleString('en');

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

function start(name, program, ...options) {
  const log = openSync(`${directory}/${name}.log`, 'a');
  const child = spawn(program, options, { stdio: ['ignore', log, log] });
  process.on('exit', () => child.kill('SIGKILL'));
}

/** Returns the steps a second. */
async function rate(step, count, inFlight) {
  let left = count;
  const startMs = performance.now();
  await Promise.all(
    Array.from({ length: inFlight }, async () => {
      while (left-- > 0) await step();
    }),
  );
  return (1000 * count) / (performance.now() - startMs);
}

async function medianMs(step, count) {
  const times = [];
  for (let index = 0; index < count; index++) {
    const startMs = performance.now();
    await step(index);
    times.push(performance.now() - startMs);
  }
  return median(times);
}

async function startNexusd() {
  const port = await freePort();
  process.env.NEXUSD_JOBS_GROUPS = 'idle/stored';
  const options = ['--bind=127.0.0.1', '--multicast=false', '--mesh-port=0', '--admin-port=0', `--app-port=${port}`];
  start('nexusd', process.env.NEXUSD_LAUNCHER, ...options, `--data-dir=${directory}/data`);
  const [web, worker] = [0, 1].map(() => new NexusdClient({ addresses: [`127.0.0.1:${port}`], timeoutMs: START_MS }));
  await worker.subscribe('work', async () => RESULT, { group: 'workers', acknowledge: true, concurrency: CONCURRENCY });
  return web;
}

async function startBullmq() {
  const connection = { host: '127.0.0.1', port: await freePort() };
  const options = ['--bind', connection.host, '--port', connection.port, '--dir', directory, '--save', ''];
  start('redis', 'redis-server', ...options, '--appendonly', 'yes', '--appendfsync', 'always');
  const queue = new Queue('work', { connection, defaultJobOptions: { removeOnComplete: { age: DAY_S } } });
  const events = new QueueEvents('work', { connection });
  const worker = new Worker('work', async () => RESULT, { connection, concurrency: CONCURRENCY });
  // Redis refuses the first connections while it starts.
  for (const part of [queue, events, worker]) part.on('error', () => {}).setMaxListeners(0);
  await events.waitUntilReady();
  return async () => assert.equal(await (await queue.add('job', BODY)).waitUntilFinished(events), RESULT);
}

async function compare(steps) {
  const results = steps.map(() => ({ rates: [], times: [] }));
  // The first round warms both systems up.
  for (let round = 0; round <= rounds; round++) {
    for (const [index, step] of steps.entries()) {
      const [perSecond, timeMs] = [await rate(step, jobs, IN_FLIGHT), await medianMs(step, jobs / 20)];
      if (round > 0) {
        results[index].rates.push(perSecond);
        results[index].times.push(timeMs);
      }
    }
  }
  console.log('| system | jobs/s | one job at a time, ms |\n|---|---:|---:|');
  for (const [index, name] of ['NexusD', 'BullMQ'].entries()) {
    console.log(`| ${name} | ${whole(median(results[index].rates))} | ${median(results[index].times).toFixed(2)} |`);
  }
  const ratios = results[0].rates.map((own, round) => own / results[1].rates[round]);
  console.log(`\nratio ${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})\n`);
}

/** Each look-up finds an outcome on the disk. */
async function lookUp(web) {
  const job = await web.submit('work', BODY);
  await job.result();
  const step = async () => assert.equal((await web.job(job.id)).state, 'done');
  await medianMs(step, 4 * LOOK_UPS);
  return medianMs(step, LOOK_UPS);
}

const web = await startNexusd();
const aloneMs = await lookUp(web);
await compare([async () => assert.equal((await (await web.submit('work', BODY)).result()).payload.length, RESULT.length), await startBullmq()]);
await rate(() => web.submit('stored', BODY), stored, IN_FLIGHT);
const besideMs = await lookUp(web);
console.log(`a look-up: ${aloneMs.toFixed(2)} ms alone, and ${besideMs.toFixed(2)} ms beside ${whole(stored)} stored jobs and the outcomes above`);
process.exit();
