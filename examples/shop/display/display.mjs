// Shows what happens in the shop. Each display gets every event, and one of them each reminder.
import { NexusdClient } from 'nexusd-client';

/** @param {import('nexusd-client').Message} message */
function show(message) {
  const [kind, name] = message.topic.split('/');
  if (kind === 'invoices') {
    const { text, cents } = message.json();
    console.log(`invoice ${name}: ${text}, ${(cents / 100).toFixed(2)}`);
  } else if (kind === 'sensors') {
    console.log(`${name}: ${message.payload.length > 0 ? `${message.text()} °C` : 'offline'}`);
  } else {
    console.log(`failed order ${message.id}`);
  }
}

const client = new NexusdClient();
process.on('SIGTERM', () => client.drain());

const filters = ['invoices/+', 'failed/orders', 'sensors/+/celsius'];
const events = await client.subscribe(filters, show, { retained: true, awaitInterestMs: 5000 });
events.on('gap', ({ missed, reason }) => console.log(`missing: ${missed ?? 'some'} messages (${reason})`));
// A delay applies to jobs, so reminders need a consumer group.
await client.subscribe('reminders/due', (job) => console.log(`reminder ${job.text()}: please pay`), { group: 'reminders', acknowledge: true });
console.log('the display is on');
