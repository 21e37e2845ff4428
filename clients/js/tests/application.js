// The application that the scenarios of the daemon's tests drive. io.nexusd.client.scenario.Application describes its commands.
'use strict';

const { once } = require('node:events');
const { writeSync } = require('node:fs');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { JobFailedError, NexusdClient } = require('..');

const PUBLISH_INTERVAL_MS = 5;

function describe(error) {
  if (error instanceof JobFailedError) return `${error.state.state} ${error.state.error}`.trim();
  return error.code === 'NOT_FOUND' ? error.code : error.message;
}

class Role {
  #gate = Promise.withResolvers();

  constructor(name, options) {
    this.name = name;
    this.options = options;
    this.client = new NexusdClient({ addresses: options.at.split(','), tokenFile: options.token });
    this.client.on('disconnect', ({ address, reason }) => this.#print('disconnected', `${address} ${reason.message}`));
  }

  async run(command) {
    await this[command]();
    this.#print('did', command);
  }

  listen() {
    return this.#subscribe((message) => this.#print('got', `${message.text()} ${Date.now()}`));
  }

  work() {
    return this.#subscribe((message) => this.#work(message));
  }

  async loop() {
    const jobs = await this.#open();
    const read = async () => {
      for await (const job of jobs) await this.#work(job).then(() => job.ack(), (error) => this.#print('caught', error.message));
    };
    read().catch((error) => this.#print('problem', error));
  }

  respond() {
    const responder = (request) => {
      if (request.deadline && !request.isAbandoned) {
        this.#print('deadline', request.deadline.getTime());
      }
      return this.#work(request).then(() => 'reply');
    };
    return this.client.respond(this.options.topic, responder, this.#subscribeOptions());
  }

  async request() {
    try {
      const reply = await this.client.request(this.options.topic, `0 ${this.options.action} 0`);
      this.#print('reply', reply.text());
    } catch (error) {
      this.#print('reply', `${error.isDenied && error.code === 'REFUSED' ? 'DENIED' : error.code} ${error.message}`);
    }
  }

  async job() {
    try {
      const { topic, text = '0,sleep,0', awaits, delay, due, id, key } = this.options;
      const { copies, missedGroups, duplicate, messageId } = await this.client.publish(topic, String(text).replaceAll(',', ' '), {
        awaitDeliveryMs: awaits && 60_000,
        requireJob: 'required' in this.options,
        resend: 'resends' in this.options,
        delayMs: delay,
        deliverAt: due && new Date(due),
        dedupId: id?.toString(),
        orderKey: key,
      });
      this.#print(duplicate ? 'duplicate' : 'accepted', messageId);
      this.#print('outcome', missedGroups ? `missed ${missedGroups.join(' ')}` : `copies ${copies}`);
    } catch (error) {
      this.#print('outcome', `${error.isTemporary && error.code === 'REFUSED' ? 'TEMPORARY' : error.code} ${error.message}`);
    }
  }

  publish() {
    const startMs = performance.now();
    let next = 0;
    this.publishing = setInterval(() => {
      while (next * PUBLISH_INTERVAL_MS < performance.now() - startMs) {
        const number = next++;
        this.lastPublish = this.client.publish(this.options.topic, `${this.name} ${number}`).then(
          () => this.#print('confirmed', number),
          (error) => this.#print('problem', `${error} ${error.cause}`),
        );
      }
    }, PUBLISH_INTERVAL_MS);
  }

  async get() {
    try {
      const value = await this.client.getRetained(this.options.topic);
      this.#print('value', value?.text() ?? 'none');
      this.#print('holder', value?.holder);
    } catch (error) {
      this.#print('problem', error);
    }
  }

  async page() {
    const { topic, after, limit } = this.options;
    (await this.client.listRetained(topic, { after, limit })).forEach((value) => this.#print('listed', value.topic));
  }

  async watch() {
    this.map = await this.client.watchRetained(this.options.topic, ({ kind, topic, value }) =>
      this.#print('change', `${kind.replace('-', '_')} ${topic} ${value?.text() ?? ''}`.trim()),
    );
  }

  show() {
    for (const [topic, value] of this.map) this.#print('entry', `${topic} ${value.text()}`);
  }

  live() {
    this.#print('live', this.map.isLive);
  }

  follow() {
    (this.map ?? this.presence).on('failure', (error) => this.#print('ended', error.message));
  }

  async announce() {
    this.presence = await this.client.announce(this.options.topic, 'first');
  }

  update() {
    return this.presence.update('second');
  }

  withdraw() {
    return this.presence.withdraw();
  }

  async submit() {
    const { topic, text, count = 1, group, delay, waits } = this.options;
    for (let i = 0; i < count; i++) {
      const job = await this.client.submit(topic, text.replaceAll(',', ' '), { group, delayMs: delay });
      this.#print('submitted', job.id);
      if (waits) await this.#onResult(job.result({ timeoutMs: 120_000 }));
    }
  }

  perform() {
    return this.#subscribe((job) => this.#perform(job));
  }

  proceed() {
    this.#gate.resolve();
  }

  state() {
    return this.client.job(this.options.job).then(this.#onState, this.#onNoState);
  }

  cancel() {
    return this.client.cancel(this.options.job).then(this.#onState, this.#onNoState);
  }

  async track() {
    try {
      for await (const state of this.client.watchJob(this.options.job)) this.#onState(state);
    } catch (error) {
      this.#onNoState(error);
    }
  }

  result() {
    return Promise.all(this.options.job.split(',').map((id) => this.#onResult(this.client.jobResult(id))));
  }

  async close() {
    clearInterval(this.publishing);
    await this.lastPublish;
    await this.client.close();
  }

  drain() {
    return this.client.drain({ timeoutMs: 120_000 });
  }

  async #subscribe(handler) {
    const subscription = await this.#open(this.options.survives && handler);
    if (!this.options.survives) {
      subscription.forEach(handler, { concurrency: this.options.concurrency }).catch((error) => this.#print('problem', error));
    }
  }

  #subscribeOptions() {
    const { group, durable, ack, window, limit, deliveries, dead, allows, hasty } = this.options;
    const rules = { maxInFlight: window, timeoutMs: limit, timeLimitMs: allows && Number(allows), maxDeliveries: deliveries, deadLetterTopic: dead };
    rules.sendErrors = this.options.discreet && false;
    rules.autoExtendMs = this.options.extends && 600_000;
    return { group, durable, acknowledge: ack && rules, awaitInterestMs: hasty ? undefined : 60_000 };
  }

  async #open(handler) {
    const subscription = await this.client.subscribe(this.options.topic, this.#subscribeOptions(), handler);
    for (const event of ['gap', 'drop']) {
      subscription.on(event, (details) => this.#print('problem', `${event} ${JSON.stringify(details)}`));
    }
    subscription.on('gap', ({ reason, sourceNode, from, until }) => {
      if (from && until) this.#print('gap', `${reason} ${sourceNode} ${from.getTime()} ${until.getTime()}`);
    });
    subscription.on('resume', (address) => this.#print('resumed', address));
    return subscription;
  }

  async #work(message) {
    const [id, action, time] = message.text().split(' ');
    const ms = Number(time);
    this.#print('started', id);
    if (action === 'crash') {
      process.kill(process.pid, 'SIGKILL');
    } else if (action === 'throw') {
      throw new Error('a fault');
    } else if (action === 'rant') {
      throw new Error(`\ud800${'€'.repeat(2000)}`);
    } else if (action === 'fail') {
      this.faultEndMs ??= Date.now() + ms;
      if (Date.now() < this.faultEndMs) throw new Error('a fault');
    } else if (action === 'stop') {
      await sleep(ms, undefined, { signal: message.signal }).catch(() => {});
      return this.#print('stopped', id);
    } else if (action === 'postpone') {
      if (!this.hasPostponed) {
        this.hasPostponed = true;
        return message.postpone(ms);
      }
      this.#print('attempt', message.deliveryCount);
    } else if (action === 'quit') {
      if (message.deliveryCount === 1) throw Object.defineProperty(new Error(), 'message', { get: () => null.text });
    } else if (action === 'json') {
      message.json();
    } else if (action === 'hang') {
      // Blocks the event loop, as a computation does.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, message.deliveryCount === 1 ? ms : 0);
    } else if (ms > 0) {
      if (action === 'extend') message.extend(300_000);
      await sleep(ms);
    }
    this.#print('done', id);
  }

  async #perform(job) {
    const [name, action, size] = job.text().split(' ');
    this.#print('started', name);
    if (action === 'throw') {
      throw new Error('a fault');
    } else if (action === 'odd') {
      return Symbol('odd');
    } else if (action === 'gate') {
      for (let step = 1; step <= 1000; step++) job.progress([step]);
      job.progress('x'.repeat(1025));
      job.progress('x'.repeat(1025));
      await this.#gate.promise;
    } else if (action === 'obey' || action === 'finish') {
      await once(job.signal, 'abort');
      this.#print('stopped', name);
      if (action === 'obey') job.signal.throwIfAborted();
      await this.#gate.promise;
    }
    const result = 'x'.repeat(Number(size));
    if (action === 'ack') job.ack({ result });
    this.#print('done', name);
    return action === 'ack' ? undefined : result;
  }

  #onState = ({ state, stopping, progress, result }) => {
    const parts = [state, stopping && 'stopping', progress && `${progress.text()} ${progress.contentType}`, result && `${result.payload.length}`];
    this.#print('state', parts.filter(Boolean).join(' '));
  };

  #onNoState = (error) => this.#print('state', describe(error));

  async #onResult(promised) {
    this.#print('result', await promised.then((result) => result.text().split('x').length - 1, describe));
  }

  #print(event, value) {
    writeSync(1, `${this.name} ${event} ${value}\n`);
  }
}

const roles = new Map();
createInterface({ input: process.stdin })
  .on('line', (line) => {
    const [name, command, ...words] = line.split(' ');
    const pairs = words.map((word) => word.split('=')).map(([key, value]) => [key, Number(value) || value]);
    if (!roles.has(name)) roles.set(name, new Role(name, Object.fromEntries(pairs)));
    roles.get(name).run(command);
  })
  .on('close', () => process.exit());
