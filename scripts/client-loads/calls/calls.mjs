// The driver of table.py in JavaScript: calls.mjs client|http|websocket|mqtt.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { jetstream } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { connect } from '@nats-io/transport-node';
import mqtt from 'mqtt';
import { NexusdClient } from 'nexusd-client';

const WORKERS = { group: 'workers', acknowledge: true, concurrency: 32 };
const LIMIT_MS = 60_000;

const closers = [];

/** Pairs each arrival with the oldest wait for one. */
class Arrivals {
  #waiting = [];
  #early = 0;

  add() {
    if (this.#waiting.length > 0) this.#waiting.shift()();
    else this.#early++;
  }

  async after(call) {
    await call;
    if (this.#early > 0) this.#early--;
    else await new Promise((resolve) => this.#waiting.push(resolve));
  }
}

// Each of these returns the call of each feature. `retain` stores the value that `get` reads.

async function clientCalls({ host }) {
  const [web, worker, started] = [new NexusdClient(host), new NexusdClient(host), new Arrivals()];
  closers.push(() => Promise.all([web.close(), worker.close()]));
  await worker.respond('request', (message) => message.payload, { concurrency: 32 });
  await worker.subscribe('job', () => started.add(), WORKERS);
  await worker.subscribe('tracked', () => 'done', WORKERS);
  return {
    publish: (payload) => web.publish('publish', payload),
    request: (payload) => web.request('request', payload),
    job: (payload) => started.after(web.publish('job', payload)),
    tracked: async (payload) => (await web.submit('tracked', payload)).result(),
    retain: (payload) => web.publish('value', payload, { retain: true }),
    get: async () => assert.ok(await web.getRetained('value')),
  };
}

async function natsCalls({ host }) {
  const [web, worker, started] = [await connect({ servers: host }), await connect({ servers: host }), new Arrivals()];
  const [streams, values] = [jetstream(web, { timeout: LIMIT_MS }), await new Kvm(web).open('values')];
  worker.subscribe('request', { callback: (_, message) => message.respond(message.data) });
  const work = (job) => {
    started.add();
    job.ack();
  };
  await (await jetstream(worker).consumers.get('jobs', 'workers')).consume({ callback: work });
  return {
    publish(payload) {
      web.publish('publish', payload);
      return web.flush();
    },
    request: (payload) => web.request('request', payload, { timeout: LIMIT_MS }),
    job: (payload) => started.after(streams.publish('job', payload)),
    retain: (payload) => values.put('value', payload),
    get: async () => assert.ok(await values.get('value')),
  };
}

async function httpCalls({ host }) {
  const agent = new Agent({ keepAlive: true });
  async function call(method, path, body) {
    const [response] = await once(request(`http://${host}/v1/${path}`, { method, agent }).end(body), 'response');
    const answer = await buffer(response);
    assert.ok(response.statusCode < 300, `${path} has the status ${response.statusCode}`);
    return answer;
  }
  const post = async (path, body) => JSON.parse(await call('POST', path, body));
  const take = async (topic, waitMs) => (await post(`jobs/take?group=workers&filter=${topic}&wait_ms=${waitMs}`)).jobs[0];
  const work = async (topic, report, result) => call('POST', `leases/${(await take(topic, LIMIT_MS)).lease}/${report}`, result);
  async function result(payload) {
    const { message_id: id } = await post('publish/tracked?keep_ms=3600000', payload);
    assert.equal(JSON.parse(await call('GET', `jobs/${id}?wait_ms=${LIMIT_MS}`)).state, 'done');
  }
  // A group begins with its first worker.
  await Promise.all([take('job', 0), take('tracked', 0)]);
  return {
    publish: (payload) => post('publish/publish', payload),
    job: (payload) => Promise.all([work('job', 'ack'), post('publish/job', payload)]),
    tracked: (payload) => Promise.all([work('tracked', 'result', 'done'), result(payload)]),
    retain: (payload) => post('publish/value?retain=true', payload),
    get: () => call('GET', 'retained/value'),
  };
}

/** Returns the function that sends a request and waits for its first answer. */
async function openWebSocket(host, onMessage) {
  const socket = new WebSocket(`ws://${host}/v1/ws`);
  const answers = new Map();
  let refs = 0;
  socket.onmessage = ({ data }) => {
    const event = JSON.parse(data);
    assert.notEqual(event.type, 'error', data);
    if (event.type === 'message') onMessage(event);
    answers.get(event.ref)?.(event);
    answers.delete(event.ref);
  };
  await once(socket, 'open');
  closers.push(() => {
    socket.close(1000);
    return once(socket, 'close');
  });
  return (fields) =>
    new Promise((resolve) => {
      answers.set(++refs, resolve);
      socket.send(JSON.stringify({ ref: refs, ...fields }));
    });
}

async function webSocketCalls({ host }) {
  const [started, replies] = [new Arrivals(), new Arrivals()];
  const web = await openWebSocket(host, () => replies.add());
  const worker = await openWebSocket(host, (message) => {
    if (message.topic === 'job') {
      started.add();
      void worker({ type: 'ack', subscription_id: jobs.subscription_id, delivery_ids: [message.delivery_id] });
    } else {
      void worker({ type: 'publish', topic: message.headers['reply-to'], payload: message.payload });
    }
  });
  const jobs = await worker({ type: 'subscribe', topics: ['job'], group: 'workers', ack_mode: 'explicit', concurrency: 32 });
  await worker({ type: 'subscribe', topics: ['request'] });
  await web({ type: 'subscribe', topics: ['reply'] });
  const publish = (topic, payload, headers) => web({ type: 'publish', topic, payload: payload.toString(), headers });
  return {
    publish: (payload) => publish('publish', payload),
    request: (payload) => replies.after(publish('request', payload, { 'reply-to': 'reply' })),
    job: (payload) => started.after(publish('job', payload)),
  };
}

async function mqttCalls({ href }) {
  const options = { protocolVersion: 5, reconnectPeriod: 0 };
  const [web, worker, arrived] = [await mqtt.connectAsync(href, options), await mqtt.connectAsync(href, options), new Arrivals()];
  for (const client of [web, worker]) client.on('error', () => {}).stream.setNoDelay().setMaxListeners(0);
  web.on('message', () => arrived.add());
  worker.on('message', (_, payload, { properties }) => worker.publish(properties.responseTopic, payload, { qos: 1 }));
  await worker.subscribeAsync('request', { qos: 1 });
  await web.subscribeAsync('reply', { qos: 1 });
  return {
    publish: (payload) => web.publishAsync('publish', payload, { qos: 1 }),
    request: (payload) => arrived.after(web.publishAsync('request', payload, { qos: 1, properties: { responseTopic: 'reply' } })),
  };
}

async function measure(call, inFlight, seconds) {
  const [times, startMs] = [[], performance.now()];
  async function repeat() {
    do {
      const beganMs = performance.now();
      await call();
      times.push(performance.now() - beganMs);
    } while (performance.now() - startMs < 1000 * seconds);
  }
  await Promise.all(Array.from({ length: inFlight }, repeat));
  return `${(1000 * times.length) / (performance.now() - startMs)} ${times.sort((one, other) => one - other)[times.length >> 1]}`;
}

const begin = { client: clientCalls, http: httpCalls, websocket: webSocketCalls, mqtt: mqttCalls }[process.argv[2]];
const systems = new Map();
for await (const line of createInterface({ input: process.stdin })) {
  const [url, feature, ...numbers] = line.split(' ');
  const [size, inFlight, seconds] = numbers.map(Number);
  if (!systems.has(url)) systems.set(url, await (url.startsWith('nats:') ? natsCalls : begin)(new URL(url)));
  const [calls, payload] = [systems.get(url), Buffer.alloc(size, 'x')];
  if (feature === 'get') await calls.retain?.(payload);
  console.log(feature in calls ? await measure(() => calls[feature](payload), inFlight, seconds) : '');
}
await Promise.all(closers.map((close) => close()));
process.exit();
