// Written against release 0.1.0, whose package is the first argument. ReleasedApplication describes the others and the lines.
'use strict';

const readline = require('node:readline');

const [library, address, name, queue] = process.argv.slice(2);
const { NexusdClient } = require(library);

async function main() {
  const client = new NexusdClient(address);
  const news = await client.subscribe(`news/${name}`);
  news.on('gap', ({ missed }) => console.log('Gap', missed));
  news.on('resume', () => console.log('Resumed'));
  news.forEach((message) => console.log('news', message.text()));
  const jobs = await client.subscribe(`jobs/${queue}`, { group: 'workers', acknowledge: {} });
  jobs.forEach((job) => {
    if (job.text().startsWith('fail') && job.deliveryCount === 1) {
      throw new Error('the first attempt fails');
    }
    console.log('jobs', job.text());
  });
  console.log('ready');
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [topic, text] = line.split(' ');
    await client.publish(topic, text);
    console.log('confirmed', text);
  }
  await client.close();
}

main();
