// The load of scripts/nexusd-compare-clients in JavaScript: load.mjs nats|nexusd ADDRESS WARM_UP_S DURATION_S TOPICS.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import { NexusdClient } from 'nexusd-client';

const PAYLOAD = Buffer.alloc(256);
const PREFIX = `load${process.pid}`;
const STEP = 512;
const WINDOW = 8192;

const [client, address, warmUpS, durationS, topicCount] = process.argv.slice(2);
const topics = Array.from({ length: Number(topicCount) }, (_, index) => [PREFIX, index].join(client === 'nats' ? '.' : '/'));
let received = 0;
let onRoom = () => {};

function count(payload) {
  received += payload.length / PAYLOAD.length;
  if (received % STEP === 0) onRoom();
}

/** Subscribes, and returns the function that publishes. */
async function begin() {
  if (client === 'nats') {
    const [subscriber, publisher] = [await connect({ servers: address }), await connect({ servers: address })];
    subscriber.subscribe(`${PREFIX}.*`, { callback: (_, message) => count(message.data) });
    await subscriber.flush();
    return (topic) => publisher.publish(topic, PAYLOAD);
  }
  const publisher = new NexusdClient({ addresses: [address], maxOutboxMessages: 4 * WINDOW });
  await new NexusdClient(address).subscribe(`${PREFIX}/+`, (message) => count(message.payload));
  return (topic) => publisher.publish(topic, PAYLOAD);
}

async function measure() {
  await sleep(warmUpS * 1000);
  const [startMs, cpu, before] = [performance.now(), process.cpuUsage(), received];
  await sleep(durationS * 1000);
  const { user, system } = process.cpuUsage(cpu);
  const rate = ((received - before) * 1000) / (performance.now() - startMs);
  console.log(JSON.stringify({ received: received - before, received_per_second: rate, client_cpu_seconds: (user + system) / 1e6 }));
  process.exit(0);
}

const publish = await begin();
void measure();
for (let published = 0; ; published += STEP) {
  while (published - received >= WINDOW) await new Promise((resolve) => (onRoom = resolve));
  for (let i = 0; i < STEP; i++) publish(topics[(published + i) % topics.length]);
}
