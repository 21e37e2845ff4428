// An application in TypeScript, which has to compile under strict rules.
import { type Message, NexusdClient, NexusdError, type PublishReceipt, type Subscription } from 'nexusd-client';

const client = new NexusdClient({ addresses: ['localhost:5672'], tls: { caFile: 'ca.crt' }, whenOutboxFull: 'drop-oldest' });
client.on('disconnect', ({ address, reason }) => console.log(address.length, reason.message));

async function read(subscription: Subscription): Promise<void> {
  subscription.on('gap', ({ missed }) => console.log(missed?.toFixed()));
  for await (const message of subscription) {
    const count: number = message.deliveryCount;
    const payload: Buffer = message.payload;
    console.log(count, payload.length);
    message.reject({ delayMs: 100 });
  }
}

export async function main(): Promise<void> {
  const subscription = await client.subscribe(['a/+'], { acknowledge: { maxInFlight: 10 }, whenFull: 'block' });
  const handler = (message: Message): void => console.log(message.text());
  await Promise.all([read(subscription), subscription.forEach(handler, { concurrency: 2 })]);
  await client.subscribe('a', (message) => message.extend(1000), { acknowledge: true, concurrency: 2 });
  await client.respond('echo', (request) => request.payload);
  await client.respondJson('double', (value: number) => 2 * value);
  console.log((await client.requestJson<number>('double', 2, { timeoutMs: 100 })).toFixed());
  try {
    const { receivers } = await client.publish('a/b', new Uint8Array(3), { headers: { a: 'b' }, ttlMs: 10 });
    console.log(receivers.toFixed());
  } catch (error) {
    if (error instanceof NexusdError && error.code === 'UNANSWERED') console.log(error.message);
  }
}

// Programs create receipts without the later members, and read those of the client without a check.
export const stub: PublishReceipt = { messageId: 'id', receivers: 0, waiting: 0, dropped: 0, nodes: [] };
export const copiesOf = (receipt: PublishReceipt): number => receipt.copies;
