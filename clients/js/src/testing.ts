import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as checks from './checks.js';
import { fromNumber } from './int64.js';
import { Message } from './message.js';
import { type Payload, type PublishOptions, toRequest } from './publish.js';
import { sidecar } from './rpc.js';

export interface TestDaemonOptions {
  /** The jar of the daemon; by default the variable `NEXUSD_JAR`, or else the program `nexusd` on the `PATH`. */
  readonly jar?: string;
  /** The content of a file `nexusd.yaml`. */
  readonly configuration?: string;
}

/** A daemon without peers on free ports of the loopback interface. */
export interface TestDaemon {
  /** The address for clients. */
  readonly address: string;
  stop(): Promise<void>;
}

export interface TestMessageOptions extends Pick<PublishOptions, 'contentType' | 'correlationId' | 'headers'> {
  /** By default 1. */
  readonly deliveryCount?: number;
}

const FLAGS = ['--bind=127.0.0.1', '--app-port=0', '--mesh-port=0', '--admin-port=0', '--multicast=false'];
const START_MS = 120_000;

const checkOptions = checks.options<TestDaemonOptions>({ jar: checks.text, configuration: checks.text });

/** Starts a real daemon for tests, and returns when it is ready. It ends with this process at the latest. */
export async function startTestDaemon(options: TestDaemonOptions = {}): Promise<TestDaemon> {
  checkOptions('the options of startTestDaemon', options);
  const home = mkdtempSync(join(tmpdir(), 'nexusd-'));
  const configuration = join(home, 'nexusd.yaml');
  writeFileSync(configuration, options.configuration || '{}');
  const [program, ...args] = commandOf(options.jar ?? process.env.NEXUSD_JAR);
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('NEXUSD_')));
  const daemon = spawn(program, [...args, `--config=${configuration}`, ...FLAGS], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = new Promise((resolve) => daemon.once('close', resolve));
  const kill = (): void => {
    process.off('exit', kill);
    daemon.kill('SIGKILL');
    rmSync(home, { recursive: true, force: true });
  };
  const stop = async (): Promise<void> => {
    kill();
    await ended;
  };
  process.once('exit', kill);
  const timer = setTimeout(kill, START_MS);
  try {
    const address = await new Promise<string>((resolve, reject) => {
      let log = '';
      const read = (text: string): void => {
        const [, found] = /listener=app address=([\d.:]+).*\bstarted id=/s.exec((log += text)) ?? [];
        if (found !== undefined) {
          daemon.stderr.off('data', read).resume();
          resolve(found);
        }
      };
      daemon.stderr.setEncoding('utf8').on('data', read);
      daemon.on('error', (cause) => {
        reject(new Error(`${program} cannot be started; put nexusd on the PATH, or name its jar in NEXUSD_JAR`, { cause }));
      });
      void ended.then(() => reject(new Error(`the daemon did not start; it must log at the level info, as text:\n${log}`)));
    });
    return { address, stop };
  } catch (error) {
    await stop();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

function commandOf(jar: string | undefined): [string, ...string[]] {
  const home = process.env.JAVA_HOME;
  return jar ? [home ? join(home, 'bin', 'java') : 'java', '-XX:TieredStopAtLevel=1', '-jar', jar] : ['nexusd'];
}

/** Creates a message for the test of a handler. Its `outcome` has what that has reported. */
export function createTestMessage(topic: string, payload: Payload, options: TestMessageOptions = {}): Message {
  const { deliveryCount = 1, ...properties } = options;
  const fields = { ...toRequest(topic, payload, properties), messageId: randomUUID(), timestampMs: fromNumber(Date.now()), deliveryCount };
  return new Message(new sidecar.Message(fields), 'live', undefined);
}
