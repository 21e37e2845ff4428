// Daemons for the tests, started from the jar NEXUSD_JAR on free ports of the loopback interface.
'use strict';

const { spawn, execFileSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');

const JAR = process.env.NEXUSD_JAR;
const JAVA = process.env.JAVA_HOME ? path.join(process.env.JAVA_HOME, 'bin', 'java') : 'java';
const LOGS = process.env.NEXUSD_TEST_LOGS ?? os.tmpdir();
const OPTIONS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', ...cache()];
const LIMIT_MS = 120_000;

/** Returns the options for a fast start with the AOT cache of the build, if it is there. */
function cache() {
  const file = path.join(path.dirname(JAR), 'nexusd.aot');
  return fs.existsSync(file)
    ? [`-XX:AOTCache=${file}`, '-Xlog:disable', '-Xlog:all=error,cds*=off,aot*=off:stderr']
    : [];
}

/** Waits until a condition holds, and returns its value. */
async function until(what, condition) {
  const end = Date.now() + LIMIT_MS;
  for (;;) {
    const value = await condition();
    if (value) return value;
    if (Date.now() > end) throw new Error(`timed out waiting for ${what}`);
    await sleep(20);
  }
}

/** Finds a free port below the range of outgoing connections. */
async function freePort() {
  for (;;) {
    const port = 10_000 + Math.floor(Math.random() * 22_000);
    const server = net.createServer();
    const isFree = await new Promise((resolve) => {
      server.once('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => resolve(true));
    });
    if (isFree) {
      server.close();
      await once(server, 'close');
      return port;
    }
  }
}

class Daemon {
  constructor(name, ports, settings) {
    this.ports = ports;
    this.address = `127.0.0.1:${ports.app}`;
    this.log = path.join(LOGS, `${name}-${ports.app}.log`);
    const environment = Object.fromEntries(
      Object.entries(process.env).filter(([key]) => !/^(NEXUSD_|CLUSTER_ID|POD_|MESH_PORT|APP_PORT|LOG_LEVEL)/.test(key)),
    );
    this.process = spawn(JAVA, [...OPTIONS, '-jar', JAR], {
      cwd: LOGS,
      stdio: ['ignore', 'ignore', fs.openSync(this.log, 'w')],
      env: {
        ...environment,
        NEXUSD_NODE_NAME: name,
        NEXUSD_NODE_ADVERTISE: '127.0.0.1',
        NEXUSD_APP_PORT: ports.app,
        NEXUSD_ADMIN_PORT: ports.admin,
        NEXUSD_MESH_PORT: ports.mesh,
        NEXUSD_MESH_BIND: '127.0.0.1',
        NEXUSD_DISCOVERY_MULTICAST_ENABLED: 'false',
        ...settings,
      },
    });
    this.ended = once(this.process, 'exit');
    // A test process that fails leaves no daemon behind.
    const kill = () => this.process.kill('SIGKILL');
    process.once('exit', kill);
    this.process.once('exit', () => process.off('exit', kill));
  }

  /** Starts a daemon. Its settings are environment variables. */
  static async start(name, settings = {}) {
    const ports = { app: await freePort(), admin: await freePort(), mesh: await freePort() };
    const daemon = new Daemon(name, ports, settings);
    try {
      await until(`readiness of ${name}, see ${daemon.log}`, () => daemon.isReady());
    } catch (error) {
      await daemon.kill();
      throw error;
    }
    return daemon;
  }

  /** Starts daemons of one mesh, and waits until they know each other. */
  static async startMesh(names, settings = {}) {
    const daemons = [await Daemon.start(names[0], settings)];
    const peers = { NEXUSD_PEERS_STATIC: `127.0.0.1:${daemons[0].ports.mesh}` };
    for (const name of names.slice(1)) {
      daemons.push(await Daemon.start(name, { ...settings, ...peers }));
    }
    for (const daemon of daemons) {
      await until(`the peers of ${daemon.log}`, async () => (await daemon.alivePeers()) === names.length - 1);
    }
    return daemons;
  }

  async isReady() {
    if (this.process.exitCode !== null) {
      throw new Error(`the daemon ended:\n${fs.readFileSync(this.log, 'utf8')}`);
    }
    const response = await fetch(`http://127.0.0.1:${this.ports.admin}/readyz`).catch(() => undefined);
    return response?.status === 200;
  }

  async alivePeers() {
    const response = await fetch(`http://127.0.0.1:${this.ports.admin}/peerz`);
    return (await response.text()).split('"alive"').length - 1;
  }

  /** Stops the daemon in an orderly way. */
  terminate() {
    this.process.kill('SIGTERM');
    return this.ended;
  }

  /** Ends the daemon as a crash does. */
  kill() {
    this.process.kill('SIGKILL');
    return this.ended;
  }
}

/** A port that leads to a daemon and whose connections can be cut. */
class Relay {
  #sockets = new Set();
  #isCut = false;

  static async to(daemon) {
    const relay = new Relay();
    const server = net.createServer((socket) => relay.#connect(socket, daemon.ports.app));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    relay.server = server;
    relay.address = `127.0.0.1:${server.address().port}`;
    return relay;
  }

  #connect(socket, port) {
    if (this.#isCut) {
      socket.destroy();
      return;
    }
    const target = net.connect(port, '127.0.0.1');
    for (const [from, to] of [[socket, target], [target, socket]]) {
      this.#sockets.add(from);
      from.on('error', () => {});
      from.on('close', () => {
        this.#sockets.delete(from);
        to.destroy();
      });
      from.pipe(to);
    }
  }

  /** Cuts all connections, and refuses new ones until it is restored. */
  cut() {
    this.#isCut = true;
    this.#sockets.forEach((socket) => socket.destroy());
  }

  restore() {
    this.#isCut = false;
  }

  close() {
    this.cut();
    this.server.close();
  }
}

/** Creates certificates in a new directory: `ca.crt`, and `NAME.crt` with `NAME.key` for a node and an application. */
function createCertificates(node, application) {
  const directory = fs.mkdtempSync(path.join(LOGS, 'certificates-'));
  const certs = (...args) => execFileSync(JAVA, ['-jar', JAR, 'certs', ...args], { stdio: 'ignore' });
  certs('init', directory);
  certs('node', node, '--dir', directory);
  certs('app', application, '--dir', directory);
  return (name) => path.join(directory, name);
}

/** Returns the text that stands for a token in the file of the daemon. */
function hashOf(token) {
  return `sha256:${createHash('sha256').update(token).digest('hex')}`;
}

module.exports = { Daemon, Relay, createCertificates, freePort, hashOf, until };
